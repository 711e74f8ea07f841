package workload

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"

	"github.com/pangea-db/pangea/internal/request"
)

// ReadRoute selects the API route through which a record is read. Every response is converted to that of a single GET, so
// the checker applies the same guarantees to all routes.
type ReadRoute uint8

const (
	ViaGet            ReadRoute = iota // GET /{class}/{key}
	ViaMultiRead                       // POST /read, requesting the same key in every data class
	ViaPrefixList                      // GET /{class}, with the key as the prefix
	ViaDescendingList                  // GET /{class}, in descending order from just after the key
	numRoutes
)

// ChooseReadRoute chooses the API route for operation n, round-robin. Handles (unique names) always use ViaGet, because that
// route reads from the handle's leader.
func ChooseReadRoute(n uint64, class DataClass, kind OpKind) ReadRoute {
	if kind != Read || class == Handle {
		return ViaGet
	}
	return ReadRoute(n % uint64(numRoutes))
}

// ConvertRequest converts the GET request for a single record into an equivalent request on this route.
func (r ReadRoute) ConvertRequest(single request.Request, class DataClass, key string) request.Request {
	other := single
	switch r {
	case ViaPrefixList:
		other = request.List(class.String(), request.Range{Prefix: key, PageSize: 3})
	case ViaDescendingList:
		other = request.List(class.String(), request.Range{After: key + " ", Descending: true, PageSize: 3})
	case ViaMultiRead:
		var lines bytes.Buffer
		for each := range numClasses {
			_ = json.NewEncoder(&lines).Encode(map[string]string{"class": each.String(), "key": key}) // encoding strings cannot fail
		}
		other = request.ReadMany(lines.Bytes())
	}
	single.Method, single.Path, single.Body = other.Method, other.Path, other.Body
	return single
}

// ConvertResponse converts a response on route r into the response of a single GET. A record that is missing from a
// list gets status 404.
func (r ReadRoute) ConvertResponse(status int, body []byte, class DataClass, key string) (int, []byte) {
	switch {
	case r != ViaGet && status == http.StatusNotFound: // an older server without this route responds 404; count that as unavailable
		return http.StatusServiceUnavailable, body
	case r == ViaGet || status != http.StatusOK:
		return status, body
	case r != ViaMultiRead:
		return firstListItemAsResponse(body, key)
	}
	var line struct{ Status int }
	lines := bytes.Split(bytes.TrimSpace(body), []byte{'\n'})
	if len(lines) != int(numClasses) || json.Unmarshal(lines[class], &line) != nil {
		return status, body // the checker reports the malformed body later
	}
	return line.Status, lines[class]
}

// firstListItemAsResponse converts a page of a list response into the status and body of a GET for key. If the page's first item has
// that key, it returns the item with the page's version vector. Otherwise the status is 404.
func firstListItemAsResponse(body []byte, key string) (int, []byte) {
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
