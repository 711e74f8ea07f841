package position_test

import (
	"math"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/position"
	"github.com/pangea-db/pangea/region/recovery"
)

var (
	us = crdt.Origin{Region: "us", Epoch: 1}
	eu = crdt.Origin{Region: "eu", Epoch: 1}
	ap = crdt.Origin{Region: "ap", Epoch: 1}
)

// track is the tracker of a region that knows peers and whose clock is ahead.
func track(self string, ahead time.Duration, peers ...string) *position.Tracker {
	t := position.New(self, self, func() time.Time { return time.Now().Add(ahead) })
	t.SetMembership(region.World{Regions: append(peers, self)})
	return t
}

// has is what a writer publishes whose own log ends at seq and that has applied, and
// so stored, others. Every entry has 10 events.
func has(own crdt.Origin, seq uint64, others crdt.Vector) *position.LocalState {
	applied := others.Clone()
	applied[own] = seq
	return &position.LocalState{
		OwnLogState: recovery.Verifying,
		Origin:      own, Head: region.LogHead{Seq: seq, Ordinal: 10 * seq}, Stored: applied, Applied: applied, AppliedEventCounts: tenfold(applied),
	}
}

// report is what a peer that has applied others says, having just got what all say just now.
func report(from crdt.Origin, seq uint64, others crdt.Vector) region.Report {
	l, now := has(from, seq, others), time.Now()
	echoes := map[string]region.ReportEcho{}
	for name, instance := range map[string]string{"us": "us", "eu": "", "ap": ""} {
		echoes[name] = region.ReportEcho{Instance: instance, FreshnessRound: math.MaxUint64, SentAt: now, ReceivedAt: now}
	}
	return region.Report{
		Origin: from, Head: l.Head, Stored: l.Stored, Applied: l.Applied, AppliedEventCounts: l.AppliedEventCounts,
		Ready: true, SentAt: now, Echoes: echoes,
	}
}

// early is a report that was made before us began to ask again.
func early(r region.Report) region.Report {
	r.Echoes = map[string]region.ReportEcho{"us": {Instance: "us", FreshnessRound: 1}}
	return r
}

func tenfold(v crdt.Vector) crdt.Vector {
	out := crdt.Vector{}
	for o, n := range v {
		out[o] = 10 * n
	}
	return out
}

// wire carries a region's reports to another.
type wire struct {
	to    *position.Tracker
	delay time.Duration
	sent  atomic.Int64
}

func (w *wire) PublishReport(r region.Report) error {
	w.sent.Add(1)
	time.AfterFunc(w.delay, func() { w.to.ObserveReport(r) })
	return nil
}

// connect lets a and b report to each other until the test ends: a over there, b over
// back.
func connect(t *testing.T, a, b *position.Tracker, there, back time.Duration) (ab, ba *wire) {
	ab, ba = &wire{to: b, delay: there}, &wire{to: a, delay: back}
	go func() { _ = a.PublishReports(t.Context(), ab) }()
	go func() { _ = b.PublishReports(t.Context(), ba) }()
	return ab, ba
}

func survey(t *position.Tracker) (records []recovery.PeerRecord, complete, finished bool) {
	s := t.View().PeerSurveyOfOwnLog()
	return s.Records, s.AllPeersAccountedFor, s.DoneWaiting
}
