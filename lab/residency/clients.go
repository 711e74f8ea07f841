package residency

import (
	"bytes"
	"fmt"
	"net/http"
	"sync/atomic"

	"github.com/pangea-db/pangea/gen/client"
	"github.com/pangea-db/pangea/gen/workload"
	"github.com/pangea-db/pangea/internal/parallel"
	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/lab/experiment"
)

// requestTemplate builds one kind of API request that contains markers (unique searchable strings). If storesData is set, the
// request is a valid write, and the region that accepts it must store the markers.
type requestTemplate struct {
	name         string
	storesData   bool
	buildRequest func(key string, mark func() string) request.Request
}

// requestTemplates returns the API requests that take a key, including some malformed requests.
func requestTemplates() (all []requestTemplate) {
	for _, class := range workload.MergeableClasses() {
		_, example := class.BuildWrite("", workload.WritePayload{})
		all = append(all, requestTemplate{example.Method + " /" + class.String(), true, func(key string, mark func() string) request.Request {
			_, r := writeWithMarkers(class, key, mark)
			if class == workload.Profile {
				r.IdempotencyKey = mark()
			}
			return r
		}})
	}
	return append(all, []requestTemplate{
		{"POST /batch", true, batchWithMarkers},
		{"GET /profile", false, func(key string, _ func() string) request.Request { return request.Read("profile", key) }},
		{"removal of no tag", false, func(key string, mark func() string) request.Request { return request.RemoveTag(key, mark()) }},
		{"X-Ack: peer", false, func(key string, mark func() string) request.Request {
			r := request.PutProfile(key, quoted(mark()))
			r.Ack = "peer"
			return r
		}},
		{"half a body", false, func(key string, mark func() string) request.Request {
			return request.PutProfile(key, []byte(`{"`+mark()))
		}},
		{"no such action", false, func(key string, mark func() string) request.Request {
			return request.Request{Method: http.MethodPost, Path: request.Read("counter", key).Path + "/" + mark(), Body: quoted(mark())}
		}},
	}...)
}

// writeWithMarkers returns a write of the given data class. Every string value in it is a new marker (unique searchable
// string).
func writeWithMarkers(class workload.DataClass, key string, newMarker func() string) (workload.OpKind, request.Request) {
	const blank = "BLANK"
	op, r := class.BuildWrite(key, workload.WritePayload{UniqueValue: blank, PrefsField: blank, Increment: 1})
	for range bytes.Count(r.Body, []byte(blank)) {
		r.Body = bytes.Replace(r.Body, []byte(blank), []byte(newMarker()), 1)
	}
	return op, r
}

// batchWithMarkers returns a batch with a write of each class to key, interleaved with writes to an unpinned key.
func batchWithMarkers(key string, newMarker func() string) request.Request {
	var lines []byte
	for _, class := range workload.MergeableClasses() {
		op, r := writeWithMarkers(class, key, newMarker)
		members := `"value":` + string(r.Body)
		if r.Method == http.MethodPost { // a POST body already holds the operation's JSON fields
			members = string(r.Body[1 : len(r.Body)-1])
		}
		lines = fmt.Appendf(lines, `{"key":%q,"op":"%v.%v",%s}`+"\n"+`{"key":"common","op":"counter.incr"}`+"\n", key, class, op, members)
	}
	return request.Batch(lines) // send no Idempotency-Key: other regions may legitimately store it, and the search would report a leak
}

func quoted(text string) []byte { return fmt.Appendf(nil, "%q", text) }

// markerSender sends requests that contain markers (unique searchable strings) to all regions and routers.
type markerSender struct {
	markers           *markerRegistry
	clientsByEndpoint map[string]*client.Client // client for each region and router, with names such as "us" and "router us"
}

func connect(w *experiment.World, m *markerRegistry) (*markerSender, error) {
	c := &markerSender{markers: m, clientsByEndpoint: map[string]*client.Client{}}
	for _, r := range w.Topology.Regions {
		router, err := client.New("http://"+r.Router, requestTimeout)
		if err != nil {
			return nil, err
		}
		c.clientsByEndpoint[r.Name], c.clientsByEndpoint["router "+r.Name] = w.Regions[r.Name], router
	}
	return c, nil
}

// sendAllRequests sends one request of every kind in requestTemplates to each named endpoint, to all endpoints concurrently. It
// returns the number of acknowledged writes.
func (c *markerSender) sendAllRequests(stage string, kind markerKind, to ...string) int {
	var acknowledged atomic.Int64
	parallel.ForEach(to, func(_ int, at string) {
		for _, r := range requestTemplates() {
			if c.send(r, Marker{Stage: stage, RequestName: r.name, SentTo: at, Kind: kind}) {
				acknowledged.Add(1)
			}
		}
	})
	return int(acknowledged.Load())
}

// send sends one request with new marker strings, and reports whether it was an acknowledged write. A refusal is not an
// error, because the experiment only checks where the markers end up.
func (c *markerSender) send(r requestTemplate, mark Marker) bool {
	var numbers []int
	next := func() string {
		text, number := c.markers.register(mark)
		numbers = append(numbers, number)
		return text
	}
	prefix := pinnedKeyPrefix
	if mark.Kind == markerReplicated {
		prefix = "open:"
	}
	var body bytes.Buffer
	response, err := c.clientsByEndpoint[mark.SentTo].Do(r.buildRequest(prefix+next(), next), &body)
	kept := err == nil && r.storesData && response.Status < 300 && !bytes.Contains(body.Bytes(), []byte("/problems/"))
	c.markers.setExpectedAtHome(numbers, kept)
	return kept
}

func (c *markerSender) close() {
	for _, one := range c.clientsByEndpoint {
		one.Close()
	}
}
