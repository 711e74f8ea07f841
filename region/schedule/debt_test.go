package schedule

import (
	"testing"
	"time"
)

// saturated runs a Scheduler for ten minutes on a machine whose transactions take 80 ms, and 150 µs for each row. Every
// commit of requests serves all clients, the peers write as much as this region, and batches and garbage always wait.
type saturated struct {
	Scheduler
	clients, peers int

	backlog, highestBacklog int
	longestWait             [NumKinds]time.Duration
}

func (m *saturated) run() *saturated {
	start := time.Unix(1e9, 0)
	m.RecordEmptyCommit(ms)
	var trend Trend
	trend.Observe(0)
	endedAt := [NumKinds]time.Time{start, start, start, start}
	for now := start; now.Sub(start) < 10*time.Minute; {
		kind, at, _ := m.Next(now, Queues{Length: [NumKinds]int{Requests: m.clients, Batches: 1, Merges: m.backlog, Garbage: 1}})
		t := Transaction{Kind: kind, Start: at, Rows: m.Rows(kind, at), Committed: true}
		switch kind {
		case Requests:
			t.Rows, t.ExpectedRequests = m.clients, m.clients
			m.backlog += m.peers * m.clients
		case Merges:
			t.Rows = min(t.Rows, m.backlog)
			m.backlog -= t.Rows
		}
		now = at.Add(80*ms + time.Duration(t.Rows)*150*time.Microsecond)
		t.End, t.MergeWasFull, t.MergeIsPending = now, m.backlog > 0, true
		m.Record(t)
		m.Backlogs[Merges], m.highestBacklog = trend.Observe(m.backlog), max(m.highestBacklog, m.backlog)
		m.longestWait[kind], endedAt[kind] = max(m.longestWait[kind], at.Sub(endedAt[kind])), now
	}
	return m
}

func TestMergeDebt_BoundsTheBacklogOfASaturatedRegion(t *testing.T) {
	for _, m := range []*saturated{{clients: 400, peers: 2}, {clients: 4000, peers: 2}, {clients: 400, peers: 6}, {clients: 1000, peers: 6}} {
		if commits := m.run().highestBacklog / (m.clients * m.peers); commits > 6 {
			t.Errorf("%d clients, %d peers: merges were up to %d commits behind", m.clients, m.peers, commits)
		}
		for kind, limit := range map[Kind]time.Duration{Requests: 3 * time.Second, Batches: 10 * time.Second, Garbage: 10 * time.Second} {
			if m.longestWait[kind] > limit || m.servedAt[kind].Sub(m.servedAt[Merges]).Abs() > limit {
				t.Errorf("%d clients, %d peers: %s waited for %v, and were last served at %v", m.clients, m.peers, kind, m.longestWait[kind], m.servedAt[kind])
			}
		}
	}
}

// A slow link or an absent peer must not slow local writes, not even afterwards.
func TestMergeDebt_GrowsOnlyWhileAMergeIsPending(t *testing.T) {
	const before = mergeDebt(1000)
	for want, transactions := range map[mergeDebt][]Transaction{
		1400:         {{Kind: Requests, Rows: 100, MergeIsPending: true}},
		maxMergeDebt: {{Kind: Requests, Rows: 1e6, MergeIsPending: true}},
		before:       {{Kind: Batches, Rows: 100, MergeIsPending: true}, {Kind: Garbage, Rows: 100}},
		900:          {{Kind: Merges, Rows: 100, MergeWasFull: true}},
		500:          {{Kind: Merges}},
		0:            {{Kind: Requests, Rows: 100}, {Kind: Requests, Rows: 100, WithMerge: true, MergeIsPending: true}, {Kind: Merges, Rows: 2000}},
	} {
		for _, tx := range transactions {
			if got := before.after(tx, 0); got != want {
				t.Errorf("after %+v, the debt is %d, want %d", tx, got, want)
			}
		}
	}
}

// A debt that was left from the time when merges kept up would stall requests as soon as a peer's import arrives.
func TestMergeDebt_StaysSmallWhileMergesKeepUp(t *testing.T) {
	if m := (&saturated{clients: 400, peers: 2}).run(); m.mergeDebt > 16*400 {
		t.Errorf("the debt is %d rows", m.mergeDebt)
	}
}

func TestNext_RequestsWaitForALargeDebtForALimitedTime(t *testing.T) {
	start := time.Unix(1e9, 0)
	var s Scheduler
	s.Record(Transaction{Kind: Requests, Start: start, End: start, Rows: 4000, MergeIsPending: true})
	s.Record(Transaction{Kind: Merges, Start: start, End: start, Rows: 100, MergeWasFull: true})
	for after, want := range map[time.Duration]Kind{maxDelayByDebt - ms: Merges, maxDelayByDebt: Requests} {
		if kind, _, _ := s.Next(start.Add(after), Queues{Length: [NumKinds]int{Requests: 1, Merges: 1}}); kind != want {
			t.Errorf("after %v, %s are next, want %s", after, kind, want)
		}
	}
}
