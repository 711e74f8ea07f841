package client_test

import (
	"cmp"
	"crypto/rand"
	"encoding/json"
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pangea-db/pangea/chaos/links"
	"github.com/pangea-db/pangea/client"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

const updaters = 16

// tally is the profile that the updaters share.
type tally struct {
	Total    int
	ByClient [updaters]int
	WriteID  string
}

// contest has several clients add 1 to one profile, and counts what they observe.
type contest struct {
	progress                                        chan struct{} // receives a value for each update that ends, and has room for all
	key                                             string
	attempts, acknowledged, unknown, unknownApplied atomic.Int64
	parents                                         sync.Map // for the id of each acknowledged write, the id of the write that it replaced
}

// start has each client make the given number of updates, at one of the addresses.
func (c *contest) start(t *testing.T, updates int, addresses ...string) (wait func()) {
	var running sync.WaitGroup
	c.progress = make(chan struct{}, updaters*updates)
	for i := range updaters {
		s, err := clientOf(t, client.Config{Timeout: 2 * time.Minute}, addresses[i%len(addresses)]).Session("")
		mustBe(t, err, nil)
		running.Go(func() {
			for n := range updates {
				if err := c.addOne(t, s, i, n); err != nil {
					t.Errorf("update %d of client %d: %v", n, i, err)
				}
				if c.progress <- struct{}{}; t.Failed() {
					return
				}
			}
		})
	}
	t.Cleanup(running.Wait)
	return running.Wait
}

// addOne makes update n of client i. Only after an unknown outcome does it check whether the profile has that update.
func (c *contest) addOne(t *testing.T, s *client.Session, i, n int) error {
	errApplied := errors.New("applied")
	for uncertain := false; ; uncertain = true {
		id, parent := rand.Text(), ""
		err := s.Update(t.Context(), c.key, func(current json.RawMessage) (any, error) {
			v := decodeTally(t, current)
			if uncertain && v.ByClient[i] > n {
				return nil, errApplied
			}
			c.attempts.Add(1)
			v.Total++
			v.ByClient[i]++
			parent, v.WriteID = v.WriteID, id
			return v, nil
		})
		switch {
		case errors.Is(err, client.ErrUnknown):
			c.unknown.Add(1)
			continue
		case errors.Is(err, errApplied):
			c.unknownApplied.Add(1)
			return nil
		case err == nil:
			c.acknowledged.Add(1)
			c.parents.Store(id, parent)
		}
		return err
	}
}

func decodeTally(t *testing.T, value json.RawMessage) (v tally) {
	if err := json.Unmarshal([]byte(cmp.Or(string(value), "{}")), &v); err != nil {
		t.Error(err)
	}
	return v
}

// countExactly checks that the updates in one region all count once, while restart is called the given number of times.
func countExactly(t *testing.T, address string, updates, restarts int, restart func()) {
	c, begun, want := &contest{key: rand.Text()}, time.Now(), updaters*updates
	wait := c.start(t, updates, address)
	for range restarts {
		for i := 0; i < want/(restarts+2) && !t.Failed(); i++ {
			<-c.progress
		}
		restart()
	}
	wait()
	var final tally
	mustBe(t, session(t, address).Profile(t.Context(), c.key, &final), nil)
	t.Logf("one region, %d restarts: total %d; %d acknowledged, %d unknown outcomes, of which %d were applied; %d attempts in %v",
		restarts, final.Total, c.acknowledged.Load(), c.unknown.Load(), c.unknownApplied.Load(), c.attempts.Load(), time.Since(begun).Round(time.Millisecond))
	if final.Total != want || restarts == 0 && c.unknown.Load() > 0 {
		t.Errorf("the profile is %+v, want a total of %d, and unknown outcomes only with restarts", final, want)
	}
}

// checkLosses checks that updates are lost, and that each is part of a write that a region lists as lost: it is that
// write, or the write was computed from it.
func (c *contest) checkLosses(t *testing.T, w *regiontest.World) {
	w.WaitConverged(t)
	accounted := map[string]bool{}
	account := func(id string) {
		for id != "" && !accounted[id] {
			accounted[id] = true
			parent, _ := c.parents.Load(id)
			id, _ = parent.(string)
		}
	}
	var final tally
	mustBe(t, session(t, w.URL("us", "")).Profile(t.Context(), c.key, &final), nil)
	account(final.WriteID)
	listed, all := 0, int(c.acknowledged.Load())
	for _, name := range w.RegionNames() {
		s, q := session(t, w.URL(name, "")), client.ConflictQuery{Class: client.ClassProfile, Key: c.key}
		for more := true; more; more = q.Before != "" {
			page, next, err := s.Conflicts(t.Context(), q)
			mustBe(t, err, nil)
			for _, conflict := range page {
				account(decodeTally(t, conflict.Lost.Value).WriteID)
			}
			listed, q.Before = listed+len(page), next
		}
		if page, _, err := s.Conflicts(t.Context(), client.ConflictQuery{Prefix: "other"}); err != nil || len(page) > 0 {
			t.Errorf("the conflicts under another prefix are %v, %v", page, err)
		}
	}
	t.Logf("two regions: total %d of %d acknowledged; %d updates lost, %d of them in the %d writes at /conflicts",
		final.Total, all, all-final.Total, len(accounted)-final.Total, listed)
	if final.Total >= all || len(accounted) != all {
		t.Error("want lost updates, and all of them at /conflicts")
	}
}

// The tests behind the build tag "records" do the same at full size, and kill a real process.
func TestUpdate_IsExactOnlyWithinARegion(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us", "eu"}})
	countExactly(t, "http://"+w.Topology.Address("us", "eu", topology.HTTP), 3, 1, func() {
		w.CutLink(t, "us", "eu", links.BothWays, links.Refuse) // breaks the clients' connections, as a crash would
		w.Stop(t, "eu")
		w.Heal(t, "us", "eu")
		w.Start(t, "eu")
	})
	c := &contest{key: "both"}
	w.CutLink(t, "us", "eu", links.BothWays, links.Refuse)
	c.start(t, 2, w.URL("us", ""), w.URL("eu", ""))()
	w.Heal(t, "us", "eu")
	c.checkLosses(t, w)
}
