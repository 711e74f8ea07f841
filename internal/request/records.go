package request

import (
	"net/http"
	"net/url"
	"strconv"
)

// Range selects records of a class.
type Range struct {
	Prefix     string // selects the keys that start with this prefix
	After      string // the range begins after this key, in the direction of the listing
	Descending bool
	PageSize   int // records that one request reads, at most 1,000; 0 means 100
}

// List returns a request for the first page of a range.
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

// ReadMany returns a request that reads several records from one snapshot. Each of lines is a JSON object with "class"
// and "key".
func ReadMany(lines []byte) Request {
	return Request{Method: http.MethodPost, Path: multiReadPath, Body: lines}
}

const multiReadPath = "/read"
