package node_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/pangea-db/pangea/node"
	"github.com/pangea-db/pangea/region/position"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// partitionEntries is small, so that a test fills several partitions of a log.
const partitionEntries = 10

func smallPartitions(c *node.Config) {
	c.LogEntriesPerPartition, c.MonitorInterval = partitionEntries, 100*time.Millisecond
	limit(c, func(r *topology.Retention) { r.LogAge = 5 * time.Second })
}

// Logs are dropped once every peer has applied them, and kept while one is away, by
// their origin and by who holds a copy (I4).
func TestRetention_KeepsWhatAPeerNeeds(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{AdjustConfig: smallPartitions})
	writeEntries(t, w, 5*partitionEntries)
	w.WaitConverged(t)
	regiontest.Eventually(t, regiontest.Timeout, func() string { return held(t, w, partitionEntries) })

	w.Stop(t, "ap")
	writeEntries(t, w, 5*partitionEntries)
	w.WaitConverged(t)
	regiontest.Consistently(t, position.ReportTimeout+2*time.Second, func() string { // until ap counts as unreachable
		needed := w.QueryInt(t, "ap", "select applied + 1 from vector where origin = 'us'")
		for name, table := range map[string]string{"us": "outbox", "eu": "inbox"} {
			if oldest := w.QueryInt(t, name, "select min(seq) from "+table); oldest > needed {
				return fmt.Sprintf("%s has dropped what ap needs: its %s starts at %d, not %d", name, table, oldest, needed)
			}
		}
		return ""
	})

	w.Start(t, "ap")
	w.WaitConverged(t)
	regiontest.Eventually(t, regiontest.Timeout, func() string { return held(t, w, partitionEntries) })
}

// A peer that is away for too long no longer holds the logs back, and that is loud. The
// database remembers it before anything is dropped.
func TestRetention_DeregistersALostPeer(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{AdjustConfig: forgetful})
	release := w.BlockRowWrites(t, "us", "peer", "not new.registered") // first: the writes may take longer than ap may be away
	w.Stop(t, "ap")
	writeEntries(t, w, 5*partitionEntries)
	for _, name := range []string{"us", "eu"} {
		regiontest.Eventually(t, regiontest.Timeout, func() string {
			if metric(t, w, name, `pangea_peer_registered{peer="ap"}`) != 0 {
				return name + " still has ap registered"
			}
			return ""
		})
		for _, p := range w.Status(t, name).Peers {
			if p.RegisteredForRetention != (p.Region != "ap") {
				t.Errorf("%s says %+v", name, p)
			}
		}
	}
	regiontest.Consistently(t, time.Second, func() string {
		if n := w.QueryInt(t, "us", "select count(*) from outbox"); n < 5*partitionEntries {
			return fmt.Sprintf("us has dropped all but %d entries, and its database says that ap is registered", n)
		}
		return ""
	})
	release()
	regiontest.Eventually(t, regiontest.Timeout, func() string { return held(t, w, partitionEntries) })
	if n := w.QueryInt(t, "us", "select count(*) from peer where not registered and region = 'ap'"); n != 1 {
		t.Error("us's database does not remember that ap is not registered")
	}

	w.OK(t, "us", "GET", "/snapshot?for=ap", "")
	if n := metric(t, w, "us", `pangea_peer_registered{peer="ap"}`); n != 1 {
		t.Error("us has given its snapshot to ap, and keeps nothing of what comes after it for ap")
	}
}

// forgetful makes a region de-register a peer as soon as the topology may say.
func forgetful(c *node.Config) {
	smallPartitions(c)
	limit(c, func(r *topology.Retention) { r.MaxPeerAbsence = 6 * time.Second })
}

// A region that was down for longer than a peer may be away has not listened for that
// long: its peers stay registered until it has. Nor does it lose track of where their logs ended.
func TestRetention_ARegionThatWasDownKeepsItsPeers(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us", "eu"}, AdjustConfig: smallPartitions})
	writeEntries(t, w, 1)
	w.WaitConverged(t)
	w.Stop(t, "eu") // so that us does not learn of it at once
	w.Stop(t, "us")
	w.QueryInt(t, "us", "update peer set reported = now() - interval '2 days' where region = 'eu' returning 1") // MaxPeerAbsence is one
	w.StartWithoutWaiting(t, "us")
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		if metric(t, w, "us", `pangea_space_bytes{store="outbox"}`) == 0 {
			return "us has not looked after its logs"
		}
		return ""
	})
	regiontest.Consistently(t, time.Second, func() string {
		if peers := w.Status(t, "us").Peers; !peers[0].RegisteredForRetention {
			return fmt.Sprintf("us has de-registered eu: %+v", peers)
		}
		return ""
	})
	if w.QueryInt(t, "us", "select count(*) from peer where head = ''") != 0 {
		t.Error("the database of us does not remember any more where the log of eu ended")
	}
	w.Start(t, "eu")
	w.WaitReady(t, "us")
	w.WaitConverged(t)
}

// writeEntries makes n entries at us.
func writeEntries(t *testing.T, w *regiontest.World, n int) {
	t.Helper()
	for range n {
		w.OK(t, "us", "POST", "/counter/a/incr", "")
	}
}

// held describes a log of us that has more than n entries, somewhere that runs.
func held(t *testing.T, w *regiontest.World, n int64) string {
	for name, table := range map[string]string{"us": "outbox", "eu": "inbox"} {
		if got := w.QueryInt(t, name, "select count(*) from "+table); got > n {
			return fmt.Sprintf("the %s of %s has %d entries", table, name, got)
		}
	}
	return ""
}

// A quiet world keeps no entry for longer than log_age, except for a peer that is away. That holds for a stream of an older build too,
// which refuses to delete entries.
func TestRetention_ByAge(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us", "eu"}, AdjustConfig: hasty})
	w.OK(t, "eu", "POST", "/counter/a/incr", "", "X-Ack", "peer", "Prefer", "wait=30")
	denyPurge(t, w, "eu")
	w.Stop(t, "eu")
	writeEntries(t, w, 3)
	regiontest.Consistently(t, 6*time.Second, func() string {
		if n := w.QueryInt(t, "us", "select count(*) from outbox"); n != 3 {
			return fmt.Sprintf("us keeps %d entries for eu", n)
		}
		return ""
	})
	w.Start(t, "eu")
	w.WaitConverged(t)
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		if us, eu := streamed(t, w, "us"), streamed(t, w, "eu"); us+eu > 0 {
			return fmt.Sprintf("the streams have %d and %d entries", us, eu)
		}
		return held(t, w, 0)
	})
	writeEntries(t, w, 1)
	w.WaitConverged(t)
	if n := metric(t, w, "us", `pangea_shipper_rebuilds_total{cause="emptied"}`); n > 0 {
		t.Errorf("us has rebuilt its stream %v times", n)
	}
}

// A stream whose entries are all deleted by age still shows that the database is an older copy, though no peer can (I14).
func TestRetention_AnEmptyStreamIsEvidence(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us"}, AdjustConfig: hasty})
	writeEntries(t, w, 3)
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		if n := streamed(t, w, "us") + uint64(w.QueryInt(t, "us", "select count(*) from outbox")); n > 0 {
			return fmt.Sprintf("%d entries are left", n)
		}
		return ""
	})
	w.Stop(t, "us")
	w.Exec(t, "us", w.DatabaseName("us"), "update log_head set seq = 1") // as in a copy of its files
	w.Start(t, "us")
	w.RetryBatch(t, "us", accountLine("ada")) // us refuses it while it ends its log
	if epoch := w.Status(t, "us").Epoch; epoch == 1 {
		t.Error("us uses the numbers of its log again")
	}
}
