package request

import (
	"bufio"
	"cmp"
	"io"
	"iter"
	"net/http"
	"net/url"
	"strings"
)

// ChangesPath is the route of the change feed.
const ChangesPath = "/changes"

// Changes returns a request for the change feed of the given key prefixes. If lastEventID is "", the feed starts now.
func Changes(prefixes []string, lastEventID string) Request {
	query := url.Values{"prefix": prefixes}
	if lastEventID != "" {
		query.Set("after", lastEventID)
	}
	return Request{Method: http.MethodGet, Path: ChangesPath + "?" + query.Encode()}
}

// Event is a server-sent event. A heartbeat has only an ID.
type Event struct{ Name, ID, Data string }

// Events yields each complete event in r, and then the error that ended the stream, which may be io.EOF. Lines are
// limited to 64 KiB.
func Events(r io.Reader) iter.Seq2[Event, error] {
	return func(yield func(Event, error) bool) {
		lines, e := bufio.NewScanner(r), Event{}
		for lines.Scan() {
			switch field, value, _ := strings.Cut(lines.Text(), ":"); {
			case len(lines.Bytes()) == 0 && e != Event{}:
				if !yield(e, nil) {
					return
				}
				e = Event{}
			case field == "event":
				e.Name = strings.TrimPrefix(value, " ")
			case field == "id":
				e.ID = strings.TrimPrefix(value, " ")
			case field == "data":
				e.Data = strings.TrimPrefix(value, " ")
			}
		}
		yield(Event{}, cmp.Or(lines.Err(), io.EOF))
	}
}
