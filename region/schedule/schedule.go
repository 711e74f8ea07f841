package schedule

import (
	"cmp"
	"time"
)

const (
	// groupWindow is how long after the start of a short commit of requests the writer stops waiting for its clients.
	groupWindow = 2 * time.Millisecond
	// maxJoinedSlices makes requests commit alone now and then, which measures the fixed cost of a commit again.
	maxJoinedSlices = 10
	// maxConsecutiveMerges is how many slices of large merges go ahead of other bulk work. Such work can wait, whereas
	// the peers keep writing.
	maxConsecutiveMerges = 3
	// maxDelayByMerges is the time since its last slice from which other bulk work no longer yields to merges. It keeps
	// batches from timing out while slices are long.
	maxDelayByMerges = 1500 * time.Millisecond
	// maxCPUPerRow is the most processor time that a row is assumed to take. Any further time is a wait for the disk.
	maxCPUPerRow = 100 * time.Microsecond
)

// Scheduler holds what the writer has done so far. It is not safe for concurrent use.
type Scheduler struct {
	// MinWriteInterval is the minimum time between the starts of two commits of requests, or of batches.
	MinWriteInterval time.Duration
	// MinMergeInterval is how long after the start of a merge a small merge may have a transaction of its own.
	MinMergeInterval time.Duration
	// Backlogs holds the backlog of each kind. The owner keeps it current.
	Backlogs [NumKinds]Backlog
	// PeerLag is how far the slowest healthy peer is behind this region's log. The owner keeps it current.
	PeerLag time.Duration

	last         [NumKinds]Transaction
	lastKind     Kind
	servedAt     [NumKinds]time.Time // the start of the last transaction with work of each kind
	notBefore    [NumKinds]time.Time
	joinedSlices int // counts up to maxJoinedSlices
	fixedCost    fixedCost
	rowCosts     [NumKinds]RowCost
	// consecutiveMerges counts the slices of merges since the last slice of another kind.
	consecutiveMerges int
	mergeDebt         mergeDebt
}

// Queues describes the work that is waiting.
type Queues struct {
	Length [NumKinds]int
	// MergeIsSmall is true if the waiting merge may join a commit of requests.
	MergeIsSmall bool
}

// Transaction describes a transaction of the writer.
type Transaction struct {
	Kind         Kind
	Start, End   time.Time
	Rows         int
	Committed    bool // false if it failed or changed nothing, so that its time says nothing about a commit
	WithMerge    bool // true if a small merge has joined these requests
	WithRequests bool // true if requests have joined this slice of batches
	MergeWasFull bool // true if this slice of merges left entries that were ready
	// MergeIsPending is true if entries of peers were waiting for the writer, or were being prefetched, when it ended.
	MergeIsPending bool
	// ExpectedRequests is the length that the queue of requests will have if each client of this commit writes again.
	ExpectedRequests int
}

func (t Transaction) took() time.Duration { return t.End.Sub(t.Start) }

// Next returns the kind of the next transaction and its earliest start, which is not before now. ok is false if nothing
// is waiting. Next changes nothing, and must be called again when more work arrives.
func (s *Scheduler) Next(now time.Time, q Queues) (kind Kind, at time.Time, ok bool) {
	earliest := later(now, s.earliestStart(Requests, q))
	if q.MergeIsSmall && q.Length[Requests] > 0 && !earliest.After(now) {
		q.Length[Merges] = 0 // It will join the requests.
	}
	kind, at, ok = s.nextBulk(now, q)
	if q.Length[Requests] == 0 {
		return kind, at, ok
	}
	if complete := later(earliest, s.groupCompleteAt(q)); !ok || at.After(complete) {
		return Requests, complete, true
	}
	if s.lastKind != Requests && s.mergeDebt.delaysRequests(now.Sub(s.last[Requests].End)) && s.largeMergeMayStart(now, q) {
		return Merges, now, true
	}
	if kind == Batches && s.RequestsJoinBatches(q.Length[Requests]) {
		return Batches, at, true
	}
	if s.lastKind != Requests && !earliest.After(at) {
		return Requests, at, true
	}
	return kind, at, true
}

// RequestsJoinBatches reports whether the waiting requests go into the next slice of batches. They do if they are few,
// and commits are so slow that one of their own would delay the following requests about as much as a slice.
func (s *Scheduler) RequestsJoinBatches(waiting int) bool {
	return waiting > 0 && waiting <= MinRows && s.joinedSlices < maxJoinedSlices && s.fixedCost.estimate() > minSlice/2
}

// nextBulk returns the bulk work that may start first. Of the kinds that may start now, it is the least recently served,
// unless a large merge may go ahead.
func (s *Scheduler) nextBulk(now time.Time, q Queues) (kind Kind, at time.Time, ok bool) {
	for k := Requests + 1; k < NumKinds; k++ {
		if q.Length[k] == 0 {
			continue
		}
		if start := later(now, s.earliestStart(k, q)); !ok || cmp.Or(start.Compare(at), s.servedAt[k].Compare(s.servedAt[kind])) < 0 {
			kind, at, ok = k, start, true
		}
	}
	if s.largeMergeMayStart(now, q) && s.consecutiveMerges < maxConsecutiveMerges && now.Sub(s.servedAt[kind]) < maxDelayByMerges {
		return Merges, now, true
	}
	return kind, at, ok
}

// largeMergeMayStart reports whether a merge that cannot join requests is waiting, and may start now.
func (s *Scheduler) largeMergeMayStart(now time.Time, q Queues) bool {
	return q.Length[Merges] > 0 && !q.MergeIsSmall && !s.earliestStart(Merges, q).After(now)
}

func (s *Scheduler) earliestStart(k Kind, q Queues) time.Time {
	at, last := s.notBefore[k], s.last[k]
	if k == Requests || k == Batches {
		at = later(at, last.Start.Add(s.MinWriteInterval))
	}
	switch {
	case k == Batches:
		return later(at, last.End.Add(s.pauseOfBatches()))
	case k == Merges && q.MergeIsSmall: // It can join the requests that are expected.
		return later(later(at, s.groupCompleteAt(q)), s.servedAt[Merges].Add(s.MinMergeInterval))
	}
	return at
}

// groupCompleteAt returns until when the writer waits for further requests. A client that has received a response often
// sends its next write at once, and a commit that waits for it saves a transaction. A single client never waits. The
// wait may be as long as the last commit's processor time, so that commits become fewer and larger under load.
func (s *Scheduler) groupCompleteAt(q Queues) time.Time {
	last := s.last[Requests]
	if q.Length[Requests] >= last.ExpectedRequests {
		return time.Time{}
	}
	return last.Start.Add(max(groupWindow, last.took()+min(last.took(), time.Duration(last.Rows)*maxCPUPerRow)))
}

// Record adds a transaction that has ended, and returns its time beyond the fixed cost of a commit.
func (s *Scheduler) Record(t Transaction) (variableCost time.Duration) {
	s.last[t.Kind], s.lastKind, variableCost = t, t.Kind, t.took()
	if s.servedAt[t.Kind] = t.Start; t.WithMerge {
		s.servedAt[Merges] = t.Start
	}
	s.mergeDebt = s.mergeDebt.after(t, s.pressure(Merges))
	if t.Kind == Merges {
		s.consecutiveMerges++
	} else if t.Kind != Requests {
		s.consecutiveMerges = 0
	}
	if t.Kind == Requests && s.joinedSlices == maxJoinedSlices {
		s.joinedSlices = 0
	} else if t.WithRequests {
		s.joinedSlices++
		s.last[Requests] = Transaction{Start: t.End, End: t.End}
	}
	if t.Kind != Requests {
		if t.Committed {
			variableCost = max(0, t.took()-s.fixedCost.estimate())
		}
		s.rowCosts[t.Kind].Observe(t.Rows, variableCost)
	}
	if t.Committed && t.Rows > 0 {
		s.fixedCost.observe(t.Rows, t.took())
	}
	return variableCost
}

// RecordEmptyCommit gives the scheduler a first estimate of the fixed cost of a commit.
func (s *Scheduler) RecordEmptyCommit(took time.Duration) { s.fixedCost.observe(0, took) }

// Suspend keeps work of kind k from starting before the given time.
func (s *Scheduler) Suspend(k Kind, until time.Time) { s.notBefore[k] = until }

func later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}
