package node_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"sync"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"

	"github.com/pangea-db/pangea/chaos/links"
	"github.com/pangea-db/pangea/gen/linear"
	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// Clients of all regions claim, release and read a few handles at once while links
// are cut, so that responses are lost. What they received fits one order of events for
// each handle (I10); a question without a response may take effect at any time, or never.
func TestHandles_HistoriesAreLinearizable(t *testing.T) {
	t.Parallel()
	seed := seed(t)
	w := regiontest.New(t, regiontest.Options{})
	h := &history{world: w, begin: time.Now(), ops: map[string][]porcupine.Operation{}}
	var clients []func(context.Context)
	for i, name := range append(w.RegionNames(), w.RegionNames()...) {
		chance := rand.New(rand.NewPCG(seed, uint64(i)+1))
		clients = append(clients, func(ctx context.Context) {
			every(ctx, 30*time.Millisecond, func() { h.ask(t, name, i, randomQuestion(chance, i, time.Since(h.begin))) })
		})
	}
	stop := background(t, clients...)

	f := faults{chance: rand.New(rand.NewPCG(seed, 0)), world: w}
	ctx, cancel := context.WithTimeout(t.Context(), 15*time.Second)
	defer cancel()
	every(ctx, 250*time.Millisecond, func() {
		w.HealAll(t)
		if i := f.chance.IntN(6); i < 3 {
			w.CutLink(t, w.RegionNames()[i], w.RegionNames()[(i+1)%3], f.direction(), links.Refuse)
		}
	})
	w.HealAll(t)
	stop()
	h.check(t)
}

// randomQuestion is about one of two handles, and about new ones every second: the
// shorter their histories, the faster they are checked.
func randomQuestion(chance *rand.Rand, client int, since time.Duration) question {
	q := question{name: fmt.Sprintf("h%d-%d", int(since.Seconds()), chance.IntN(2))}
	q.Kind = []linear.OpKind{linear.Read, linear.Release, linear.Release, linear.Claim}[chance.IntN(4)]
	if q.Kind != linear.Read {
		q.Claimant = fmt.Sprint("c", client)
	}
	return q
}

// question is one about a handle.
type question struct {
	linear.Request
	name string
}

// history is what clients asked and their responses.
type history struct {
	world *regiontest.World
	begin time.Time

	mu   sync.Mutex
	ops  map[string][]porcupine.Operation // by handle
	all  int
	lost int // responses
}

// ask sends a question to a region.
func (h *history) ask(t *testing.T, name string, client int, q question) {
	spelled := []string{"zo\u00eb", "zoe\u0308", "zo\u200b\u00eb"}[client%3] + q.name // one name in three spellings
	r := request.Read("handle", spelled)
	switch q.Kind {
	case linear.Claim:
		r = request.Claim(spelled, q.Claimant)
	case linear.Release:
		r = request.Release(spelled, q.Claimant)
	}
	op := porcupine.Operation{ClientId: client, Input: q.Request, Call: int64(time.Since(h.begin))}
	a, err := h.world.TryRequest(t, name, r.Method, r.Path, string(r.Body), "Prefer", "wait=1")
	op.Return = int64(time.Since(h.begin))
	op.Output = linear.Response{Status: a.Status, Holder: a.Field("claimant")}
	if err != nil || a.Status == 504 {
		op.Output, op.Return = linear.Response{}, linear.PendingReturnTime
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	switch {
	case a.Status == 503, q.Kind == linear.Read && op.Output == linear.Response{}:
		return // nothing was asked, or nothing was returned
	case op.Output == linear.Response{}:
		h.lost++
	}
	h.all++
	h.ops[q.name] = append(h.ops[q.name], op)
}

func (h *history) check(t *testing.T) {
	t.Helper()
	t.Logf("%d questions, %d without a response", h.all, h.lost)
	if h.all < 100 || h.lost == 0 {
		t.Error("too little happened to show anything")
	}
	for _, part := range h.ops {
		result := linear.Check(part, 30*time.Second)
		if result == porcupine.Ok {
			continue
		}
		t.Errorf("the history of a handle: %s", result)
		for _, op := range part {
			t.Logf("%10d %20d client %d %s", op.Call, op.Return, op.ClientId, linear.Model.DescribeOperation(op.Input, op.Output))
		}
	}
}

// us is cut off from the others, and does not know it yet. What it commits now may be gone with it, and another region
// may lead meanwhile: so nobody is notified of it (I10).
func TestHandles_AreDecidedByAMajority(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{})
	waitAgreed(t, w, w.Topology.Handles)
	name := handleOf(w, "us", 1)
	w.OK(t, "us", "PUT", "/handle/"+handleOf(w, "us", 2), `{"claimant":"ada"}`)
	w.CutLink(t, "us", "eu", links.BothWays, links.Blackhole)
	w.CutLink(t, "us", "ap", links.BothWays, links.Blackhole)
	if a := w.Do(t, "us", "PUT", "/handle/"+name, `{"claimant":"ada"}`); a.Status != 504 && a.Status != 503 {
		t.Errorf("a region that is cut off gives a handle away: %d %s", a.Status, a.Body)
	}
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		if a := w.Do(t, "eu", "PUT", "/handle/"+name, `{"claimant":"bob"}`); a.Status != 201 {
			return a.Body
		}
		return ""
	})
	w.HealAll(t)
	w.WaitConverged(t)
	if a := w.Do(t, "us", "GET", "/handle/"+name, ""); a.Field("claimant") != "bob" {
		t.Errorf("us says %d %s", a.Status, a.Body)
	}
}

// The database of us is replaced by an older copy while us runs. Whoever asks in the meantime is not
// informed that a handle is free which has been given away (I10).
func TestHandles_AreNotFreeWhileTheDatabaseIsReplaced(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{OwnPostgresRegion: "us"})
	w.Stop(t, "us")
	copyFiles(t, w, "us")
	w.Start(t, "us")
	handle := "/handle/" + handleOf(w, "us", 1)
	if a := w.Do(t, "us", "PUT", handle, `{"claimant":"ada"}`); a.Status != 201 {
		t.Fatalf("%d %s", a.Status, a.Body)
	}
	regiontest.Eventually(t, regiontest.Timeout, func() string { // the claim may be in the log of a successor
		if a := w.Do(t, "us", "POST", "/counter/a/incr", "", "X-Ack", "peer", "Prefer", "wait=10"); a.Status != 200 {
			return fmt.Sprintf("no peer has the log of us: %d %s", a.Status, a.Body)
		}
		return ""
	})
	var clients []func(context.Context)
	for _, query := range []string{"", "?consistency=eventual"} {
		clients = append(clients, func(ctx context.Context) {
			every(ctx, 2*time.Millisecond, func() {
				if a, err := w.TryRequest(t, "us", "GET", handle+query, "", "Prefer", "wait=1"); err == nil && a.Status == 404 {
					t.Errorf("%s: %s", query, a.Body)
				}
			})
		})
	}
	stop := background(t, clients...)
	restoreFiles(t, w, "us", false)
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		a, err := w.TryRequest(t, "us", "GET", handle, "")
		if epoch := w.Status(t, "us").Epoch; err != nil || a.Status != 200 || epoch == 1 {
			return fmt.Sprintf("in epoch %d the response is %d %s, %v", epoch, a.Status, a.Body, err)
		}
		return ""
	})
	stop()
}
