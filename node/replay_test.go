package node_test

import (
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/chaos/links"
	"github.com/pangea-db/pangea/node"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/position"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// What us wrote last reached no peer, and its database is an older copy: the stream alone
// has it. The database refuses to take it back at first. It is tried until it does, and
// nothing is served before.
func TestReplay_IsRepeatedUntilAllIsStored(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us", "eu"}, AdjustConfig: func(c *node.Config) { c.LoopStuckAfter = time.Second }})
	writeEntries(t, w, 10)
	w.WaitConverged(t)
	w.Stop(t, "us")
	w.DumpDatabase(t, "us")
	w.Start(t, "us")
	w.CutLink(t, "us", "eu", links.BothWays, links.Refuse)
	writeEntries(t, w, 300) // more than is delivered at once
	inStream(t, w, 310)
	w.Stop(t, "us")
	w.Restore(t, "us")
	database := w.DatabaseName("us")
	w.Exec(t, "us", database, "create sequence tries")
	w.Exec(t, "us", database, `create function refuse() returns trigger language plpgsql as $$ begin
		perform nextval('tries'); raise exception 'not now'; end $$`)
	w.Exec(t, "us", database, `create trigger refuse before insert or update on positions for each row
		when (new.origin = 'us' and new.stored > 280) execute function refuse()`)
	w.StartWithoutWaiting(t, "us")
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		if tries := w.QueryInt(t, "us", "select last_value from tries"); tries < 3 {
			return fmt.Sprintf("it was tried %d times", tries)
		}
		return ""
	})
	regiontest.Consistently(t, position.ReportTimeout+2*time.Second, func() string { // it waits for no peer then
		if a, err := w.TryRequest(t, "us", "GET", "/counter/a", ""); err == nil && a.Status != 503 {
			return fmt.Sprintf("it serves %d %s", a.Status, a.Body)
		}
		return ""
	})
	waitResponse(t, w, "us", "/metrics", 200, `pangea_loop_stuck{loop="shipper"} 1`)
	w.Exec(t, "us", database, "drop trigger refuse on positions")
	waitResponse(t, w, "us", "/metrics", 200, `pangea_loop_stuck{loop="shipper"} 0`)
	regiontest.Eventually(t, regiontest.Timeout, func() string { return shows(t, w, "us", "/counter/a", "value", "310") })
	w.HealAll(t)
	w.WaitConverged(t)
	if got := counter(t, w, "eu", "a"); got != 310 {
		t.Errorf("eu: the counter is %d, want 310", got)
	}
}

// us has lost its database, and is alone. Its stream, which begins late, has what reached
// no peer: when us learns of eu it joins a snapshot, and goes on from there with the stream.
func TestReplay_FollowsTheSnapshot(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us", "eu"}, AdjustConfig: func(c *node.Config) {
		limit(c, func(r *topology.Retention) { r.MaxStreamBytes = 4 * region.MaxEntryBytes })
	}})
	large := fmt.Sprintf("%q", strings.Repeat("x", 60_000))
	for n := range 2 * 4 * region.MaxEntryBytes / 60_000 {
		w.OK(t, "us", "PUT", fmt.Sprintf("/profile/%d", n), large)
	}
	w.WaitConverged(t)
	w.CutLink(t, "us", "eu", links.BothWays, links.Refuse)
	writeEntries(t, w, 10)
	head := w.Status(t, "us").Head.Seq
	inStream(t, w, head)
	w.Stop(t, "us")
	w.LoseDatabase(t, "us")
	w.StartWithoutWaiting(t, "us")
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		if s := w.Status(t, "us"); !strings.Contains(s.NotReadyReason, "its own stream") {
			return "us says: " + s.NotReadyReason
		}
		return ""
	})
	w.HealAll(t)
	w.WaitReady(t, "us")
	regiontest.Eventually(t, regiontest.Timeout, func() string { return shows(t, w, "us", "/counter/a", "value", "10") })
	w.WaitConverged(t)
	if n := metric(t, w, "us", `pangea_seed_joins_total{result="joined"}`); n != 1 {
		t.Errorf("us has joined %v snapshots, want 1", n)
	}
	if applied := w.QueryInt(t, "eu", "select applied from vector where origin = 'us'"); uint64(applied) != head {
		t.Errorf("eu has applied the former log up to %d, want %d", applied, head)
	}
}

// An older copy of the database takes the place of the newer one under a running us. What
// only the stream has is not lost.
func TestReplay_ADatabaseThatChangesUnderARunningRegion(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us", "eu"}})
	writeEntries(t, w, 10)
	w.WaitConverged(t)
	w.Stop(t, "us")
	w.DumpDatabase(t, "us")
	w.Start(t, "us")
	w.CutLink(t, "us", "eu", links.BothWays, links.Refuse)
	writeEntries(t, w, 20)
	inStream(t, w, 30)
	w.Restore(t, "us")
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		if s := w.Status(t, "us"); s.Epoch < 2 {
			return fmt.Sprintf("us goes on in epoch %d", s.Epoch)
		}
		return shows(t, w, "us", "/counter/a", "value", "30")
	})
	w.HealAll(t)
	w.WaitConverged(t)
}

// us is restored, and what comes before the rest of its stream is only at eu, which is away.
// us serves meanwhile, and takes writes, but owns no handle. When eu is back, all
// that the stream had is there.
func TestReplay_WhatIsOutOfReachKeepsNobodyWaiting(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{AdjustConfig: func(c *node.Config) {
		limit(c, func(r *topology.Retention) { r.MaxStreamBytes = 4 * region.MaxEntryBytes })
	}})
	writeEntries(t, w, 10)
	w.WaitConverged(t)
	w.Stop(t, "us")
	w.DumpDatabase(t, "us")
	w.CutLink(t, "us", "ap", links.BothWays, links.Refuse)
	w.CutLink(t, "eu", "ap", links.BothWays, links.Refuse)
	w.Start(t, "us")
	large := fmt.Sprintf("%q", strings.Repeat("x", 60_000))
	for n := range 2 * 4 * region.MaxEntryBytes / 60_000 {
		w.OK(t, "us", "PUT", fmt.Sprintf("/profile/%d", n), large)
	}
	has := w.Status(t, "us").Vector
	last := has[strings.LastIndex(has, ",")+1:] // the present log of us
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		if s := w.Status(t, "eu").StoredVector; !strings.Contains(s, last) {
			return "eu stores " + s + ", us has " + has
		}
		return ""
	})
	w.CutLink(t, "us", "eu", links.BothWays, links.Refuse)
	writeEntries(t, w, 10)
	wholeLogInStream(t, w)
	w.Stop(t, "us")
	w.Restore(t, "us")
	w.Heal(t, "us", "ap")
	w.Start(t, "us")
	if got := counter(t, w, "us", "a"); got != 10 {
		t.Errorf("us: the counter is %d, want 10", got)
	}
	if w.Status(t, "us").Handles.AcceptsClaims {
		t.Error("us says that it owns handles")
	}
	writeEntries(t, w, 5)
	regiontest.Eventually(t, regiontest.Timeout, func() string { return shows(t, w, "ap", "/counter/a", "value", "15") })
	w.HealAll(t)
	regiontest.Eventually(t, regiontest.Timeout, func() string { return shows(t, w, "us", "/counter/a", "value", "25") })
	w.WaitConverged(t)
	waitLeads(t, w, "us")
}

// us is restored while nobody can read its stream, which alone has what us wrote last. us
// serves without that, and owns no handle; then all is there.
func TestReplay_AStreamThatCannotBeReadYet(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us", "eu"}, NATSClusterRegion: "us"})
	writeEntries(t, w, 10)
	w.WaitConverged(t)
	w.Stop(t, "us")
	w.DumpDatabase(t, "us")
	for range 2 { // the second time, the stream may hold a later epoch than us takes
		w.CutLink(t, "us", "eu", links.BothWays, links.Refuse)
		w.Start(t, "us")
		writeEntries(t, w, 5)
		wholeLogInStream(t, w)
		want := counter(t, w, "us", "a")
		w.Stop(t, "us")
		w.NATS.Kill(t, w.NATS.Names()...)
		w.Restore(t, "us")
		w.Start(t, "us")
		if got := counter(t, w, "us", "a"); got != 10 {
			t.Errorf("us: the counter is %d, want 10", got)
		}
		w.NATS.Start(t, w.NATS.Names()...)
		regiontest.Consistently(t, time.Second, func() string {
			if w.Status(t, "us").Handles.AcceptsClaims {
				return "us says that it owns handles"
			}
			return ""
		})
		w.HealAll(t)
		regiontest.Eventually(t, regiontest.Timeout, func() string {
			return shows(t, w, "us", "/counter/a", "value", strconv.FormatInt(want, 10))
		})
		w.WaitConverged(t)
		waitLeads(t, w, "us")
		w.Stop(t, "us")
	}
}

// One dump is restored twice, where nobody but the stream knows of the epoch that was begun
// in between. Its number is not taken again (I14), and nothing of it is lost.
func TestReplay_TheSameDumpTwice(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us"}})
	writeEntries(t, w, 5)
	w.Stop(t, "us")
	w.DumpDatabase(t, "us")
	for restored := range 2 {
		w.Restore(t, "us")
		w.Start(t, "us")
		if s := w.Status(t, "us"); int(s.Epoch) != restored+2 {
			t.Errorf("restored %d times before, us goes on in epoch %d", restored, s.Epoch)
		}
		regiontest.Eventually(t, regiontest.Timeout, func() string {
			return shows(t, w, "us", "/counter/a", "value", strconv.Itoa(5+3*restored))
		})
		writeEntries(t, w, 3)
		inStream(t, w, 3)
		w.Stop(t, "us")
	}
}

// inStream waits until the stream of us has its log, which ends in seq.
func inStream(t *testing.T, w *regiontest.World, seq uint64) {
	t.Helper()
	waitStreamEndsAt(t, w, func() uint64 { return seq })
}

// wholeLogInStream waits until the stream of us ends where its log does, which may still grow.
func wholeLogInStream(t *testing.T, w *regiontest.World) {
	t.Helper()
	waitStreamEndsAt(t, w, func() uint64 { return w.Status(t, "us").Head.Seq })
}

func waitStreamEndsAt(t *testing.T, w *regiontest.World, end func() uint64) {
	t.Helper()
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		if seq, next := end(), metric(t, w, "us", "pangea_shipper_next_seq"); uint64(next) != seq+1 {
			return fmt.Sprintf("the stream of us waits for entry %v, want %d", next, seq+1)
		}
		return ""
	})
}
