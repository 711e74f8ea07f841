package request

import (
	"net/http"
	"net/url"
	"strconv"
)

// Range selects records of a class.
type Range struct {
	Prefix     string // of their keys
	After      string // the range begins after this key, in its direction
	Descending bool
	PageSize   int // records that one request reads, at most 1,000; 0 means 100
}

// List reads the first page of a range.
func List(class string, of Range) Request {
	query := url.Values{"prefix": {of.Prefix}}
	if of.After != "" {
		query.Set("after", of.After)
	}
	if of.Descending {
		query.Set("order", "desc")
	}
	if of.PageSize != 0 {
		query.Set("limit", strconv.Itoa(of.PageSize))
	}
	return Request{Method: http.MethodGet, Path: "/" + url.PathEscape(class) + "?" + query.Encode()}
}

// ReadTogether reads several records at one moment: a line {"class","key"} each.
func ReadTogether(lines []byte) Request {
	return Request{Method: http.MethodPost, Path: readPath, Body: lines}
}

const readPath = "/read"
