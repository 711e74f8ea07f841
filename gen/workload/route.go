package workload

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"

	"github.com/pangea-db/pangea/internal/request"
)

// Route is the route by which a client reads a record. The answer of each is recorded as that of a single read, so the
// judge holds all to the same promises.
type Route uint8

const (
	Single   Route = iota // GET /{class}/{key}
	Together              // POST /read, with the records of all classes under the key
	Listed                // GET /{class}, with the key as the prefix
	Resumed               // GET /{class}, in descending order from just after the key
	routes
)

// RouteOf returns the route of operation n, by turns. Handles are always read from their owner.
func RouteOf(n uint64, class Class, kind Kind) Route {
	if kind != Read || class == Handle {
		return Single
	}
	return Route(n % uint64(routes))
}

// Request returns single, a read of a record, as a request of the route.
func (r Route) Request(single request.Request, class Class, key string) request.Request {
	other := single
	switch r {
	case Listed:
		other = request.List(class.String(), request.Range{Prefix: key, PageSize: 3})
	case Resumed:
		other = request.List(class.String(), request.Range{After: key + " ", Descending: true, PageSize: 3})
	case Together:
		var lines bytes.Buffer
		for each := range classes {
			_ = json.NewEncoder(&lines).Encode(map[string]string{"class": each.String(), "key": key}) // strings do not fail
		}
		other = request.ReadTogether(lines.Bytes())
	}
	single.Method, single.Path, single.Body = other.Method, other.Path, other.Body
	return single
}

// Answer returns the answer to Request as that of a single read. A record that is not listed has the status 404.
func (r Route) Answer(status int, body []byte, class Class, key string) (int, []byte) {
	switch {
	case r != Single && status == http.StatusNotFound: // an older build lacks the route
		return http.StatusServiceUnavailable, body
	case r == Single || status != http.StatusOK:
		return status, body
	case r != Together:
		return firstItem(body, key)
	}
	var line struct{ Status int }
	lines := bytes.Split(bytes.TrimSpace(body), []byte{'\n'})
	if len(lines) != int(classes) || json.Unmarshal(lines[class], &line) != nil {
		return status, body // the judge reports that it cannot read this
	}
	return line.Status, lines[class]
}

// firstItem returns the first item of a page with the page's vector, if that item has the key.
func firstItem(body []byte, key string) (int, []byte) {
	var page struct {
		Items  []json.RawMessage
		Vector string `json:"version_vector"`
	}
	if json.Unmarshal(body, &page) != nil {
		return http.StatusOK, body
	}
	var item struct{ Key string }
	if len(page.Items) == 0 || json.Unmarshal(page.Items[0], &item) != nil || item.Key != key {
		return http.StatusNotFound, fmt.Appendf(nil, `{"version_vector":%q}`, page.Vector)
	}
	return http.StatusOK, fmt.Appendf(bytes.TrimSuffix(page.Items[0], []byte("}")), `,"version_vector":%q}`, page.Vector)
}
