package schedule

import (
	"testing"
	"time"
)

const ms = time.Millisecond

// model runs a Scheduler against a writer whose transactions take a fixed time, and 10 µs for each row.
type model struct {
	Scheduler
	fixed        time.Duration
	requestEvery time.Duration // the time between two requests; 0 for none
	smallMerges  bool
	bulk         []Kind // the kinds that always have work

	busy        [NumKinds]time.Duration
	lastRows    [NumKinds]int
	longestWait time.Duration
}

const modelTime = 10 * time.Second

func (m *model) run() *model {
	start := time.Unix(1e9, 0)
	m.RecordEmptyCommit(m.fixed)
	for now, served := start, 0; now.Sub(start) < modelTime; {
		q := Queues{MergeIsSmall: m.smallMerges}
		for _, k := range m.bulk {
			q.Length[k] = 1
		}
		if m.requestEvery > 0 {
			q.Length[Requests] = int(now.Sub(start)/m.requestEvery) + 1 - served
		}
		kind, at, ok := m.Next(now, q)
		if !ok || at.After(now) {
			now = now.Add(ms / 10)
			continue
		}
		rows := m.Rows(kind, now)
		joined := kind == Batches && m.RequestsJoinBatches(q.Length[Requests])
		if joined {
			served += q.Length[Requests]
		}
		if kind == Requests {
			if now.Sub(start) > time.Second {
				m.longestWait = max(m.longestWait, now.Sub(start)-time.Duration(served)*m.requestEvery)
			}
			rows = min(q.Length[Requests], 1000)
			served += rows
		}
		took := m.fixed + time.Duration(rows)*10*time.Microsecond
		m.Record(Transaction{Kind: kind, Start: now, End: now.Add(took), Rows: rows, Committed: true, WithRequests: joined, WithMerge: kind == Requests && m.smallMerges})
		now, m.busy[kind], m.lastRows[kind] = now.Add(took), m.busy[kind]+took, rows
	}
	return m
}

func (m *model) wantShare(t *testing.T, k Kind, least, most float64) {
	t.Helper()
	if share := float64(m.busy[k]) / float64(modelTime); share < least || share > most {
		t.Errorf("%s got %.2f of the time, want %.2f to %.2f", k, share, least, most)
	}
}

func allBulk() []Kind { return []Kind{Batches, Merges, Garbage, IndexBuilds} }

func TestARequestWaitsForOneSlice(t *testing.T) {
	m := (&model{fixed: ms / 2, requestEvery: 5 * ms, bulk: allBulk()}).run()
	if m.longestWait > minSlice+2*m.fixed {
		t.Errorf("a request waited for %s", m.longestWait)
	}
	m.wantShare(t, Merges, 0.63, 0.7)
	for _, k := range []Kind{Batches, Garbage, IndexBuilds} {
		m.wantShare(t, k, 0.07, 0.08)
	}
}

func TestNoKindStarvesUnderOverload(t *testing.T) {
	m := (&model{fixed: ms / 2, requestEvery: time.Microsecond, bulk: allBulk()}).run()
	m.wantShare(t, Requests, 0.35, 0.6)
	m.wantShare(t, Merges, 0.4, 0.6)
	for _, k := range []Kind{Batches, Garbage, IndexBuilds} {
		m.wantShare(t, k, 0.025, 0.1)
	}
}

func TestSmallMergesStarveNoKind(t *testing.T) {
	m := (&model{fixed: 10 * ms, requestEvery: ms, bulk: allBulk(), smallMerges: true}).run()
	for _, k := range []Kind{Batches, Garbage, IndexBuilds} {
		m.wantShare(t, k, 0.1, 0.3)
	}
}

func TestRequestsJoinBatchesOnlyIfCommitsAreSlow(t *testing.T) {
	(&model{fixed: ms / 2, requestEvery: 5 * ms, bulk: []Kind{Batches}}).run().wantShare(t, Requests, 0.1, 0.11)
	(&model{fixed: 2 * ms, requestEvery: 5 * ms, bulk: []Kind{Batches}}).run().wantShare(t, Requests, 0.01, 0.05)
}

func TestSlices(t *testing.T) {
	for name, c := range map[string]struct {
		fixed, requestEvery, want time.Duration
	}{
		"beside requests":                    {ms / 2, 5 * ms, minSlice},
		"alone":                              {ms / 2, 0, maxIdleSlice},
		"beside requests, with slow commits": {10 * ms, 20 * ms, 5 * ms},
		"alone, with slow commits":           {15 * ms, 0, 60 * ms},
	} {
		m := (&model{fixed: c.fixed, requestEvery: c.requestEvery, bulk: []Kind{Garbage}}).run()
		if got := time.Duration(m.lastRows[Garbage]) * 10 * time.Microsecond; (got - c.want).Abs() > c.want/10 {
			t.Errorf("%s: the rows of a slice take %s, want %s", name, got, c.want)
		}
	}
}

func TestOnlyAGrowingBacklogSlowsClients(t *testing.T) {
	for _, k := range []Kind{Merges, Garbage} {
		for _, c := range []struct {
			sizes       []int
			least, most float64
		}{{[]int{1e6, 9e5, 8e5}, 0.2, 0.6}, {[]int{1e5, 5e4, 1e5}, 0.7, 1}} {
			m := &model{fixed: ms / 2, requestEvery: time.Microsecond, bulk: []Kind{Batches, k}}
			var trend Trend
			for _, size := range c.sizes {
				m.Backlogs[k] = trend.Observe(size)
			}
			m.run().wantShare(t, k, c.least, c.most)
			m.wantShare(t, Batches, 0.02, 0.3)
		}
	}
}

func TestBatchesSlowDownToAFloorWhileAPeerLags(t *testing.T) {
	for lag, want := range map[time.Duration]float64{toleratedPeerLag: 1, toleratedPeerLag + peerLagPerPause: 0.5, time.Hour: 0.1} {
		(&model{Scheduler: Scheduler{PeerLag: lag}, fixed: ms, bulk: []Kind{Batches}}).run().wantShare(t, Batches, want-0.02, want+0.02)
		(&model{Scheduler: Scheduler{PeerLag: lag}, fixed: ms, requestEvery: time.Microsecond}).run().wantShare(t, Requests, 0.99, 1.01)
	}
}

// Two peers under the same load write twice the rows of a commit of requests, and a merge must also catch up.
func TestRows_AMergeGrowsWithSlowCommitsOfRequests(t *testing.T) {
	start := time.Unix(1e9, 0)
	for name, c := range map[string]struct {
		took                 time.Duration
		clients, least, most int
	}{
		"few clients":          {50 * ms, 1, 6, 200},
		"a busy machine":       {50 * ms, 250, 6 * 250, 2000},
		"a queue after a wait": {2 * ms, 1000, 500, 500},
		"a stalled commit":     {time.Minute, 1000, 500, 3200},
	} {
		var s Scheduler
		s.Record(Transaction{Start: start, End: start.Add(c.took), Rows: c.clients, ExpectedRequests: c.clients})
		for range 50 {
			s.Record(Transaction{Kind: Merges, Start: start, End: start.Add(8 * ms), Rows: 100})
		}
		if rows := s.Rows(Merges, start.Add(c.took)); rows < c.least || rows > c.most {
			t.Errorf("with %s, a merge has %d rows, want %d to %d", name, rows, c.least, c.most)
		}
	}
}

// On a busy machine, a slice of garbage takes 30 ms however few rows it has.
func TestRows_BulkWorkKeepsUpOnABusyMachine(t *testing.T) {
	var s Scheduler
	now := time.Unix(1e9, 0)
	run := func(k Kind, rows int, took time.Duration) {
		s.Record(Transaction{Kind: k, Start: now, End: now.Add(took), Rows: rows, ExpectedRequests: rows, Committed: true})
		now = now.Add(took)
	}
	s.RecordEmptyCommit(ms)
	for range 4 {
		run(Merges, 1000, 100*ms)
		run(Requests, 200, 50*ms)
		run(Garbage, 20, 30*ms)
		run(Requests, 120, 40*ms)
		run(Batches, 20, 30*ms)
		run(Requests, 40, 25*ms)
	}
	if rows := s.Rows(Merges, now); rows != 100+8*40 {
		t.Errorf("after one commit of 40 requests, a merge has %d rows", rows)
	}
	for requests, want := range map[int]int{120: 120, 4000: maxRowsForClients} {
		run(Requests, requests, 20*ms)
		if rows := s.Rows(Garbage, now); rows != want {
			t.Errorf("after %d requests, a slice of garbage has %d rows, want %d", requests, rows, want)
		}
		if rows := s.Rows(Batches, now); rows != want {
			t.Errorf("after %d requests, a slice of batches has %d rows, want %d", requests, rows, want)
		}
	}
	for range 20 {
		run(Garbage, 100, 200*ms)
	}
	if rows := s.Rows(Garbage, now); rows > 32 {
		t.Errorf("a slice has %d rows of 2 ms each, beside commits of 20 ms", rows)
	}
}

func TestNext_AfterACommitOfRequests(t *testing.T) {
	start := time.Unix(1e9, 0)
	for name, c := range map[string]struct {
		took           time.Duration
		clients        int
		queues         Queues
		want           Kind
		wantAfterStart time.Duration
	}{
		"one client is back":          {ms / 2, 1, Queues{Length: [NumKinds]int{Requests: 1}}, Requests, ms / 2},
		"three of four are back":      {ms / 2, 4, Queues{Length: [NumKinds]int{Requests: 3}}, Requests, groupWindow},
		"a busy processor":            {16 * ms, 200, Queues{Length: [NumKinds]int{Requests: 1}}, Requests, 32 * ms},
		"a slow disk":                 {100 * ms, 10, Queues{Length: [NumKinds]int{Requests: 1}}, Requests, 101 * ms},
		"a small merge alone":         {ms, 1, Queues{[NumKinds]int{Merges: 1}, true}, Merges, 8 * ms},
		"a small merge that can join": {9 * ms, 4, Queues{[NumKinds]int{Requests: 1, Merges: 1}, true}, Requests, 9*ms + 4*maxCPUPerRow},
		"a large merge":               {ms, 1, Queues{Length: [NumKinds]int{Requests: 1, Merges: 1}}, Merges, ms},
	} {
		s := Scheduler{MinMergeInterval: 8 * ms}
		s.Record(Transaction{Start: start, End: start.Add(c.took), Rows: c.clients, WithMerge: true, ExpectedRequests: c.clients})
		if kind, at, _ := s.Next(start.Add(c.took), c.queues); kind != c.want || at.Sub(start) != c.wantAfterStart {
			t.Errorf("%s: %s after %s, want %s after %s", name, kind, at.Sub(start), c.want, c.wantAfterStart)
		}
	}
}

func TestScheduler_BatchesLeaveIdleTimeOnlyBesideRequests(t *testing.T) {
	(&model{fixed: ms / 4, bulk: []Kind{Batches}}).run().wantShare(t, Batches, 0.99, 1.01)
	(&model{fixed: ms / 4, bulk: []Kind{Batches}, requestEvery: 5 * ms}).run().wantShare(t, Batches, 0.45, 0.65)
}

func TestScheduler_ASmallMergeWaitsForExpectedRequestsAndStaysWhole(t *testing.T) {
	var s Scheduler
	now := time.Unix(1e9, 0)
	s.Record(Transaction{Kind: Requests, Start: now.Add(-3 * ms), End: now, Rows: 50, Committed: true, ExpectedRequests: 50})
	if _, at, _ := s.Next(now, Queues{Length: [NumKinds]int{Merges: 1}, MergeIsSmall: true}); at.Sub(now) != 3*ms {
		t.Errorf("the merge waits %v, want as long as the last commit took", at.Sub(now))
	}
	if rows := s.Rows(Merges, now); rows < s.SmallMergeRows() {
		t.Errorf("a slice has %d rows, although %d may join requests", rows, s.SmallMergeRows())
	}
}

func TestNext_MergesGoAheadOfOtherBulkWorkForALimitedTime(t *testing.T) {
	for slice, want := range map[time.Duration]string{2 * ms: "bmgmmmbmmmgmmm", 200 * ms: "bmgmbmgmbmgmbm"} {
		var s Scheduler
		now, got := time.Unix(1e9, 0), ""
		for len(got) < len(want) {
			kind, at, _ := s.Next(now, Queues{Length: [NumKinds]int{Requests: 1, Batches: 1, Merges: 1, Garbage: 1}})
			now = at.Add(slice)
			if s.Record(Transaction{Kind: kind, Start: at, End: now}); kind != Requests {
				got += kind.String()[:1]
			}
		}
		if got != want {
			t.Errorf("with transactions of %v, the slices are %s, want %s", slice, got, want)
		}
	}
}

// The garbage collector's jobs measure their own rows, which on a busy machine seem to take 1 ms each.
func TestBudget_GrowsWithTheClientsAtAnyCost(t *testing.T) {
	var s Scheduler
	var cost RowCost
	for range 50 {
		cost.Observe(50, 50*ms)
	}
	now := time.Unix(1e9, 0)
	s.Record(Transaction{Start: now.Add(-100 * ms), End: now, Rows: 400, ExpectedRequests: 400})
	for kind, want := range map[Kind]int{Garbage: maxRowsForClients, IndexBuilds: MinRows} {
		if rows := s.Budget(kind, now).Rows(cost); rows != want {
			t.Errorf("a slice of %s has %d rows, want %d", kind, rows, want)
		}
	}
	for growth, want := range map[int]int{2 * growthPerPressure: 600, 100 * growthPerPressure: 1000} {
		s.Backlogs[Garbage].Growth = growth
		if rows := s.Budget(Garbage, now).Rows(cost); rows != want {
			t.Errorf("after garbage has grown by %d, a slice has %d rows, want %d", growth, rows, want)
		}
	}
}
