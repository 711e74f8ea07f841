package simulation

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/pangea-db/pangea/crdt"
	gen "github.com/pangea-db/pangea/gen/client"
	"github.com/pangea-db/pangea/gen/history"
	"github.com/pangea-db/pangea/gen/measure"
	"github.com/pangea-db/pangea/gen/workload"
)

// client is a simulated client that sends one request at a time. Each request demands a state at least as recent as all
// of the client's earlier responses.
type client struct {
	sessionID     int
	requestSlot   chan struct{} // holds a value while a request is under way
	seenVector    crdt.Vector
	lastSeenTexts map[string]textVersion // the version of each text that the client saw last
}

// historyRecorder is the history of all clients.
type historyRecorder struct {
	mu              sync.Mutex
	records         []history.Record
	pendingRequests sync.WaitGroup
}

func (w *World) client(name string) *client {
	c := w.clients[name]
	if c == nil {
		c = &client{sessionID: len(w.clients), requestSlot: make(chan struct{}, 1), seenVector: crdt.Vector{}, lastSeenTexts: map[string]textVersion{}}
		w.clients[name] = c
	}
	return c
}

// startClientRequest implements the command "ask": a client sends a request as soon as its previous one has finished.
func (w *World) startClientRequest(words []string) {
	c, region := w.client(words[0]), words[1]
	q := parseRequest(words[2:])
	w.recorder.pendingRequests.Go(func() {
		c.requestSlot <- struct{}{}
		defer func() { <-c.requestSlot }()
		r := w.sendAndRecord(c, region, q)
		w.retryBatch(c, &r, q)
	})
}

// requireSuccess implements the command "must": a client retries a request, and it is a violation if it has not
// succeeded after 10 s.
func (w *World) requireSuccess(words []string) {
	c, begun := w.client("must "+strings.Join(words, " ")), time.Now()
	w.recorder.pendingRequests.Go(func() {
		for {
			r := w.sendAndRecord(c, words[0], parseRequest(words[1:]))
			switch {
			case r.Outcome == measure.OK:
				return
			case time.Since(begun) > 10*time.Second:
				w.withLock(func() {
					w.recordViolation("served meanwhile", "%s after %s a client is refused by %s: %s: %d %s %s", time.Since(begun), begun.Sub(w.startedAt), words[0], words[1:], r.Status, r.Response, r.Error)
				})
				return
			}
			time.Sleep(300 * time.Millisecond)
		}
	})
}

// requestTimeout is how long a client waits for a response.
const requestTimeout = 15 * time.Second

// sendAndRecord sends request q from client c to region, and records the result in the history.
func (w *World) sendAndRecord(c *client, region string, q clientRequest) history.Record {
	if q.kind == workload.SpliceText {
		w.withLock(func() { c.discardStaleText(q.key, w.seqReuses) })
		c.buildEdit(&q, w.elapsedNanos())
	}
	q.setHeaders(w.startedAt)
	q.request.MinVector = c.seenVector.String()
	if q.idempotent {
		q.request.IdempotencyKey = fmt.Sprint(c.sessionID, "-", w.elapsedNanos())
	}
	r := history.Record{
		Session: c.sessionID, Target: region, Class: q.class, Key: q.key, Kind: q.kind,
		RequestBody: slices.Concat(q.request.Body, q.argForHistory), DeletedText: q.deletedText, MinVector: q.request.MinVector, AckLevel: q.request.Ack, StartNanos: w.elapsedNanos(),
		Expires: q.request.Expires, IfMatch: q.ifMatch,
	}
	ctx, cancel := context.WithTimeout(context.Background(), q.timeout)
	defer cancel()
	route := workload.ChooseReadRoute(uint64(c.sessionID), q.class, q.kind)
	if r.BatchLines = q.atomicRequest.BatchLines; r.BatchLines != nil {
		route, r.RequestBody = workload.ViaGet, nil
	}
	sent := route.ConvertRequest(q.request, q.class, q.key)
	if q.asBatchLine {
		sent.Method, sent.Path, sent.Body = "POST", "/batch", fmt.Appendf(nil, `{"op":"handle.%s","key":%q,"claimant":%q}`, strings.ToLower(sent.Method), q.key, q.value)
	}
	resp, body, err := sent.Send(ctx, w.httpClient(region), "http://"+region)
	r.EndNanos = w.elapsedNanos()
	if op := (*net.OpError)(nil); errors.As(err, &op) && op.Op == "dial" {
		err = gen.ErrNotSent
	}
	if err != nil {
		r.Error = err.Error()
	} else {
		r.ServedBy = resp.Header.Get("X-Served-By")
		r.Status, r.Response = route.ConvertResponse(resp.StatusCode, bytes.TrimSpace(body), q.class, q.key)
	}
	if q.asBatchLine && r.Status == http.StatusOK {
		err = json.Unmarshal(body, &struct{ Status *int }{&r.Status})
		w.withLock(func() {
			w.check("handle line", r.Status != 400 && r.Status != 422, "%s refuses %s: %s", region, sent.Body, body)
		})
	}
	if r.BatchLines != nil {
		r.Status, r.Response = workload.CombineResponseLines(q.kind, r.Status, r.Response)
	}
	r.Outcome = measure.OutcomeOf(q.kind, r.Status, err)
	if r.Outcome == measure.OK && q.class != workload.Handle {
		w.observeVector(c, r.Response)
		w.checkCaughtUp(r.ServedBy, r.Response)
	}
	if q.class == workload.Text {
		c.rememberText(q, r.Status, r.Response, r.StartNanos)
	}
	w.recorder.mu.Lock()
	defer w.recorder.mu.Unlock()
	r.Index = uint64(len(w.recorder.records))
	w.recorder.records = append(w.recorder.records, r)
	w.logger.Info("response", "client", c.sessionID, "region", region, "ask", sent.Method+" "+sent.Path+" "+string(sent.Body), "expires", r.Expires, "status", r.Status, "answer", string(r.Response), "err", err)
	return r
}

// httpClient returns an HTTP client that connects to region over the simulated network.
func (w *World) httpClient(region string) *http.Client {
	return &http.Client{Transport: &http.Transport{DisableKeepAlives: true, DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
		return w.net.dial(ctx, w.link("", region))
	}}}
}

// observeVector joins the version vector in a response body into the vector of client c.
func (w *World) observeVector(c *client, body []byte) { c.seenVector.Join(responseVector(body)) }

func responseVector(body []byte) crdt.Vector {
	var response struct {
		Vector string `json:"version_vector"`
	}
	if err := json.Unmarshal(body, &response); err != nil {
		panic(err)
	}
	v, err := crdt.ParseVector(response.Vector)
	if err != nil {
		panic(err)
	}
	return v
}

// elapsedNanos returns the simulated nanoseconds since the simulation began.
func (w *World) elapsedNanos() int64 { return int64(time.Since(w.startedAt)) }
