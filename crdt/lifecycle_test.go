package crdt_test

import (
	"maps"
	"reflect"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/pangea-db/pangea/crdt"
)

func logOf(name string) crdt.Origin { return crdt.Origin{Region: name, Epoch: 1} }

// aLifecycle has few stamps, so that deletions tie. Stamp and log name a deletion.
func aLifecycle(t *rapid.T) (lifecycle crdt.Lifecycle) {
	for range rapid.IntRange(0, 3).Draw(t, "deletions") {
		stamp, log := rapid.IntRange(1, 3).Draw(t, "stamp"), rapid.SampledFrom([]string{"ap", "eu", "us"}).Draw(t, "log")
		d := crdt.Deletion{Meta: crdt.Meta{Stamp: crdt.Stamp(stamp), Origin: logOf(log), Seq: uint64(stamp)}, Expired: rapid.Bool().Draw(t, "expired")}
		lifecycle = lifecycle.Join(crdt.Lifecycle{d})
	}
	return lifecycle
}

// I8: order, repetition and grouping do not matter.
func TestLifecycle_JoinLaws(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		a, b, c := aLifecycle(t), aLifecycle(t), aLifecycle(t)
		for law, sides := range map[string][2]crdt.Lifecycle{
			"order": {a.Join(b), b.Join(a)}, "repetition": {a.Join(a), a}, "grouping": {a.Join(b).Join(c), a.Join(b.Join(c))},
		} {
			if !reflect.DeepEqual(sides[0], sides[1]) {
				t.Fatalf("%s: %v and %v", law, sides[0], sides[1])
			}
		}
	})
}

func TestLifecycle_Admits(t *testing.T) {
	us, eu, ap, unsynced := logOf("us"), logOf("eu"), logOf("ap"), crdt.Origin{Region: "ap", Epoch: crdt.FirstUnsynced}
	deletion := func(log crdt.Origin, stamp crdt.Stamp, expired bool) crdt.Lifecycle {
		return crdt.Lifecycle{{Meta: crdt.Meta{Stamp: stamp, Origin: log, Seq: 5}, Expired: expired}}
	}
	one, two := deletion(us, 10, false), deletion(us, 10, false).Join(deletion(eu, 11, false))
	for name, c := range map[string]struct {
		lifecycle crdt.Lifecycle
		write     crdt.Meta
		deps      crdt.Vector
		want      bool
	}{
		"never deleted":                        {nil, crdt.Meta{Origin: ap}, nil, true},
		"after the deletion":                   {one, crdt.Meta{Origin: ap}, crdt.Vector{us: 5}, true},
		"concurrent, and later":                {one, crdt.Meta{Origin: ap, Stamp: 99}, crdt.Vector{us: 4}, false},
		"unsynced, and later":                  {one, crdt.Meta{Origin: unsynced, Stamp: 11}, nil, true},
		"unsynced, and earlier":                {one, crdt.Meta{Origin: unsynced, Stamp: 10}, nil, false},
		"after the earlier of two":             {two, crdt.Meta{Origin: us, Stamp: 99}, nil, false},
		"after the later of two":               {two, crdt.Meta{Origin: eu}, nil, true},
		"after one of two in one moment":       {one.Join(deletion(eu, 10, false)), crdt.Meta{Origin: eu}, nil, false},
		"after either deletion of the one end": {deletion(us, 10, true).Join(deletion(eu, 10, true)), crdt.Meta{Origin: eu}, nil, true},
	} {
		if got := c.lifecycle.Admits(c.write, c.deps); got != c.want {
			t.Errorf("%s: admitted %t, want %t", name, got, c.want)
		}
	}
}

// counted is a counter in one region, with what that has applied.
type counted struct {
	shares  crdt.Shares
	applied crdt.Vector
}

// counterEvent is an increment, or with seen a deletion.
type counterEvent struct {
	crdt.Meta
	deps crdt.Vector
	by   int64
	pn   crdt.PN
	seen crdt.Counter
}

func (c counted) apply(e counterEvent) {
	if e.seen != nil {
		c.shares.Take(e.Meta, e.seen, e.deps)
	} else {
		c.shares.Put(e.Meta, e.pn, e.deps)
	}
	c.applied[e.Origin] = e.Seq
}

func (c counted) join(d counted) counted {
	both := c.applied.Clone()
	both.Join(d.applied)
	return counted{crdt.JoinShares(c.shares, d.shares, c.applied, d.applied), both}
}

// worth is what a counter must show: the increments that no applied deletion had seen.
func worth(history []counterEvent, applied crdt.Vector) (sum int64) {
	for _, e := range history {
		took := func(d counterEvent) bool {
			return d.seen != nil && applied[d.Origin] >= d.Seq && d.deps[e.Origin] >= e.Seq
		}
		if applied[e.Origin] >= e.Seq && !slices.ContainsFunc(history, took) {
			sum += e.by
		}
	}
	return sum
}

// step has a region write, delete, apply an event of another, or collect what all have applied.
func (c counted) step(t *rapid.T, log crdt.Origin, all []counted, history *[]counterEvent) {
	e := counterEvent{Meta: crdt.Meta{Origin: log, Seq: c.applied[log] + 1}, deps: c.applied.Clone()}
	lacks := func(e counterEvent) bool { return c.applied[e.Origin] < e.Seq }
	ready := slices.DeleteFunc(slices.Clone(*history), func(e counterEvent) bool { return !lacks(e) || !c.applied.Covers(e.deps) })
	switch n := rapid.IntRange(0, 6).Draw(t, "step"); {
	case n == 0:
		e.seen = c.shares.Live()
	case n < 3:
		e.by = rapid.SampledFrom([]int64{-2, 1, 5}).Draw(t, "by")
		e.pn, _ = c.shares.Add(log, e.by)
	case len(ready) > 0:
		c.apply(rapid.SampledFrom(ready).Draw(t, "event"))
		return
	default:
		stable := c.applied.Clone()
		for _, other := range all {
			for o := range stable {
				stable[o] = min(stable[o], other.applied[o])
			}
		}
		c.shares.Collect(stable)
		return
	}
	c.apply(e)
	*history = append(*history, e)
}

// I8: in any causal order, and after any joins of states, a counter is the sum of the increments that no deletion had seen.
func TestShares_JoinLaws(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var history []counterEvent
		var regions, states []counted
		for range 3 {
			regions = append(regions, counted{crdt.Shares{}, crdt.Vector{}})
		}
		for range 60 {
			i := rapid.IntRange(0, 2).Draw(t, "region")
			regions[i].step(t, logOf(string(rune('a'+i))), regions, &history)
			states = append(states, counted{maps.Clone(regions[i].shares), regions[i].applied.Clone()})
		}
		pick := rapid.SampledFrom(states)
		a, b, c := pick.Draw(t, "a"), pick.Draw(t, "b"), pick.Draw(t, "c")
		for _, s := range append(states, a.join(b), b.join(a), a.join(a), a.join(b).join(c), a.join(b.join(c))) {
			if got, want := s.shares.Value().Int64(), worth(history, s.applied); got != want {
				t.Fatalf("at %s the counter is %d, want %d: %+v", s.applied, got, want, s.shares)
			}
		}
	})
}
