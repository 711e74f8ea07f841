package node_test

import (
	"bytes"
	"cmp"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/pangea-db/pangea/chaos/links"
	"github.com/pangea-db/pangea/client"
	"github.com/pangea-db/pangea/local/logview"
	"github.com/pangea-db/pangea/node"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/tests/kit/logtest"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// secret is in each key, value and tracestate of the test.
const secret = "lovelace"

// tracedWorld is three regions and the router of us, which log at level info.
type tracedWorld struct {
	*regiontest.World
	log     logtest.Log
	session *client.Session // by the router, and else at eu
}

func TestTrace_FollowsARequestThroughTheWorld(t *testing.T) {
	t.Parallel()
	w := &tracedWorld{}
	w.World = deletingWorld(t, regiontest.Options{AdjustConfig: func(c *node.Config) {
		c.Topology.Pins, c.Logger = region.Pins{"gdpr:": "eu"}, slog.New(slog.NewTextHandler(&w.log, nil)).With("region", c.Region)
	}})
	waitAgreed(t, w.World, w.Topology.Handles)
	c, err := client.New(client.Config{Addresses: []string{routeWith(t, w.Topology, slog.New(slog.NewTextHandler(&w.log, nil))), w.URL("eu", "")}})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	w.session, _ = c.Session("")
	t.Run("not traced", w.ignoreHeaders)
	t.Run("write", w.traceWrite)
	t.Run("writes in one entry", w.traceGroup)
	t.Run("long batch", w.traceBatch)
	t.Run("handle", w.traceHandle)
	t.Run("reservation", w.traceReservation)
	t.Run("pinned", w.tracePinned)
	t.Run("no route", w.traceNoRoute)
	t.Run("from the outbox", w.traceFromOutbox)
	if leaked := w.log.LinesWith(secret); leaked != nil {
		t.Errorf("a key, a value or a tracestate is in the log: %q", leaked)
	}
}

func newTrace() (id, parent string) {
	var raw [16]byte
	_, _ = rand.Read(raw[:])
	id = fmt.Sprintf("%x", raw)
	return id, "00-" + id + "-00f067aa0ba902b7-01"
}

// steps are the lines of a trace as `pangea logs` shows them, without times.
func (w *tracedWorld) steps(t *testing.T, id string) (all []string) {
	t.Helper()
	var out bytes.Buffer
	err := logview.NewJSON(&out, 0, nil).ShowTrace(id, []logview.NamedReader{{Reader: strings.NewReader(w.log.String())}})
	if err != nil && !errors.Is(err, logview.ErrTraceNotFound) {
		t.Fatal(err)
	}
	for text := range strings.Lines(out.String()) {
		var l struct{ Part, Msg, Method, Route, Origin, To, Peer, Status, Problem string }
		if err := json.Unmarshal([]byte(text), &l); err != nil {
			t.Fatal(err)
		}
		if strings.HasSuffix(l.Msg, "has resumed") { // an applier that began late names its first entries
			continue
		}
		words := []string{l.Part, l.Msg, l.Method, l.Route, cmp.Or(l.Origin, l.To, l.Peer), l.Status, l.Problem}
		all = append(all, strings.Join(strings.Fields(strings.Join(words, " ")), " "))
	}
	return all
}

// want waits until a trace has each sequence of steps in that order, and returns all its steps.
func (w *tracedWorld) want(t *testing.T, id string, sequences ...[]string) (steps []string) {
	t.Helper()
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		steps = w.steps(t, id)
		for _, sequence := range sequences {
			rest := steps
			for _, step := range sequence {
				i := slices.Index(rest, step)
				if i < 0 {
					return fmt.Sprintf("%q is missing, or too early, in\n%s", step, strings.Join(steps, "\n"))
				}
				rest = rest[i+1:]
			}
		}
		return ""
	})
	return steps
}

// way is that of an entry from its origin to a peer.
func way(origin, peer string) []string {
	from, to := "region-"+origin, "region-"+peer
	return []string{from + " committed " + origin, from + " shipped " + origin, to + " received " + origin, to + " merged " + origin}
}

// nameOf is a handle that a region owns.
func (w *tracedWorld) nameOf(owner, use string) string {
	for i := 0; ; i++ {
		if name := fmt.Sprint(secret, use, i); w.Topology.Handles.Owner(name) == owner {
			return name
		}
	}
}

func (w *tracedWorld) ignoreHeaders(t *testing.T) {
	_, parent := newTrace()
	for _, value := range []string{"", "nonsense", "\xff", strings.ToUpper(parent), parent + "-more", strings.TrimSuffix(parent, "1") + "0"} {
		w.OK(t, "us", "PUT", "/handle/"+w.nameOf("eu", "plain"), `{"claimant":"a"}`, "traceparent", value, "tracestate", "\xff")
	}
	if _, err := w.session.Add(client.WithTrace(t.Context(), parent+"\n", "\n"), secret, 1); err != nil {
		t.Errorf("with a trace that is no header: %v", err)
	}
	w.WaitConverged(t)
	if lines := append(w.log.LinesWith("trace="), w.log.LinesWith("msg=merged")...); lines != nil {
		t.Errorf("logged: %q", lines)
	}
}

func (w *tracedWorld) traceWrite(t *testing.T) {
	id, parent := newTrace()
	if err := w.session.PutProfile(client.WithTrace(t.Context(), parent, "a="+secret), secret, secret); err != nil {
		t.Fatal(err)
	}
	steps := w.want(t, id, way("us", "eu"), way("us", "ap"), []string{
		"router-us routed PUT /profile/{key} us", "region-us requested PUT /profile/{key}", "region-us committed us", "region-us answered 204", "router-us answered 204",
	})
	if len(steps) != 10 {
		t.Errorf("want 10 lines: %q", steps)
	}
}

// traceGroup sends requests at once, so that they share entries. One that is refused has none.
func (w *tracedWorld) traceGroup(t *testing.T) {
	var all sync.WaitGroup
	written, refused := make([]string, 10), make([]string, 10)
	for i := range written {
		var parent, other string
		written[i], parent = newTrace()
		refused[i], other = newTrace()
		all.Go(func() { w.OK(t, "ap", "POST", "/counter/"+secret+"/incr", "", "traceparent", parent) })
		all.Go(func() { w.Do(t, "ap", "PUT", "/profile/never", "1", "If-Match", "*", "traceparent", other) })
	}
	all.Wait()
	for i := range written {
		if steps := w.want(t, written[i], way("ap", "eu"), way("ap", "us")); len(steps) != 8 {
			t.Errorf("want 8 lines: %q", steps)
		}
		if steps := w.want(t, refused[i], []string{"region-ap answered 412 gone"}); len(steps) != 2 {
			t.Errorf("want 2 lines: %q", steps)
		}
	}
}

func (w *tracedWorld) traceBatch(t *testing.T) {
	id, parent := newTrace()
	before := w.QueryInt(t, "us", "select seq from log_head")
	w.OK(t, "us", "POST", "/batch", strings.Repeat(`{"op":"counter.incr","key":"`+secret+`"}`+"\n", 2500), "traceparent", parent)
	entries := int(w.QueryInt(t, "us", "select seq from log_head") - before)
	steps := w.want(t, id, slices.Repeat([]string{"region-eu merged us"}, entries), slices.Repeat([]string{"region-ap merged us"}, entries),
		slices.Repeat([]string{"region-us shipped us"}, entries), []string{"region-us answered 200"})
	if entries < 3 || len(steps) != 2+6*entries {
		t.Errorf("%d entries have the lines %q", entries, steps)
	}
}

func (w *tracedWorld) traceHandle(t *testing.T) {
	id, parent := newTrace()
	if _, err := w.session.Claim(client.WithTrace(t.Context(), parent, "a="+secret), w.nameOf("eu", "claim"), secret); err != nil {
		t.Fatal(err)
	}
	w.want(t, id, way("eu", "us"), way("eu", "ap"), []string{
		"region-us requested PUT /handle/{name}", "region-eu requested PUT /handle/{name} us", "region-eu committed eu",
		"region-eu answered 201", "region-us answered 201", "router-us answered 201",
	})
}

func (w *tracedWorld) traceReservation(t *testing.T) {
	id, parent := newTrace()
	var b client.Batch
	b.Claim(w.nameOf("ap", "batch"), secret)
	b.Add(secret, 1)
	if _, err := w.session.Atomic(client.WithTrace(t.Context(), parent, ""), &b); err != nil {
		t.Fatal(err)
	}
	w.want(t, id, way("ap", "us"), way("us", "eu"), []string{
		"region-us requested POST /batch", "region-ap requested POST /reserve us", "region-ap committed ap", "region-us committed us", "router-us answered 200",
	})
}

// tracePinned: nobody forwards a pinned key. The client takes its trace to the home.
func (w *tracedWorld) tracePinned(t *testing.T) {
	id, parent := newTrace()
	if err := w.session.PutProfile(client.WithTrace(t.Context(), parent, ""), "gdpr:"+secret, secret); err != nil {
		t.Fatal(err)
	}
	w.want(t, id, way("eu", "us"), []string{"router-us answered PUT /profile/{key} 421"}, []string{"region-eu requested PUT /profile/{key}", "region-eu answered 204"})
}

func (w *tracedWorld) traceNoRoute(t *testing.T) {
	id, parent := newTrace()
	w.Do(t, "us", secret, "/"+secret+"?"+secret, "", "traceparent", parent, "X-Forwarded-Region", secret)
	w.want(t, id, []string{"region-us requested other other", "region-us answered 404 no-route"})
}

// traceFromOutbox has the shipper make the stream again before eu has read the entry.
func (w *tracedWorld) traceFromOutbox(t *testing.T) {
	id, parent := newTrace()
	w.CutLink(t, "us", "eu", links.BothWays, links.Refuse)
	w.OK(t, "us", "POST", "/counter/"+secret+"/incr", "", "traceparent", parent)
	w.want(t, id, way("us", "ap"))
	deleteStream(t, w.World, "us")
	w.OK(t, "us", "POST", "/counter/"+secret+"/incr", "") // by which the shipper notices
	w.want(t, id, []string{"region-us shipped us", "region-us shipped us"})
	w.HealAll(t)
	w.want(t, id, way("us", "eu"))
}
