package position

import (
	"fmt"
	"time"

	"github.com/pangea-db/pangea/crdt"
)

// retriedWithin bounds the time between two attempts of a merge. If none follows, no peer offers the entries any more.
const retriedWithin = time.Minute

// stall describes merges that have failed. It ends when the region has what the first of them was to store and apply. The success of
// another merge does not end it, because other logs may proceed.
type stall struct {
	first, last     time.Time // of the failures
	err             string    // of the last one
	stored, applied crdt.Vector
	withdrawn       bool // the region does not serve because of it
}

func (s *stall) passed(stored, applied crdt.Vector) bool {
	return stored.Covers(s.stored) && applied.Covers(s.applied)
}

// MergeFailed records that the writer could not store and apply the logs up to these positions.
func (t *Tracker) MergeFailed(stored, applied crdt.Vector, err error) {
	t.lock()
	defer t.mu.Unlock()
	v := t.view()
	if !v.MergeFails() {
		t.stall = stall{first: v.at, stored: stored, applied: applied, withdrawn: t.stall.withdrawn}
	}
	t.stall.last, t.stall.err = v.at, oneLine(err)
	t.stir()
}

// MergeFails reports whether a merge has failed, and has not succeeded since.
func (v View) MergeFails() bool {
	return v.at.Sub(v.stall.last) < retriedWithin && !v.stall.passed(v.local.Stored, v.local.Applied)
}

// WhyStalled returns the database's error if merges have kept failing for Silence, and "" otherwise.
func (v View) WhyStalled() string {
	if !v.MergeFails() || v.stall.last.Sub(v.stall.first) < Silence {
		return ""
	}
	return fmt.Sprintf("the writes of other regions could not be merged for %s: %s", v.at.Sub(v.stall.first).Round(time.Second), v.stall.err)
}

// replaceable reports whether at least half of the reachable regions serve, merge, and have the entries that fail here. The origin of
// an entry always has it, so one such region is not enough: a bad entry would send the clients of the whole world there.
func (v View) replaceable() bool {
	healthy := v.which(func(p *peer) bool {
		return v.hears(p) && p.report.Ready && !p.report.Stalled && v.stall.passed(p.report.Stored, p.report.Applied)
	})
	return 2*len(healthy) > len(v.which(v.hears))
}

// withdraw says why failing merges keep the region from serving; "" if they do not. A region with a full disk still serves reads.
func (t *Tracker) withdraw(v View) string {
	why := v.WhyStalled()
	if why == "" && t.stall.withdrawn {
		t.markStale("merging has resumed")
	}
	t.stall.withdrawn = why != "" && !t.data.AllowStale && !t.local.Full && v.replaceable()
	if !t.stall.withdrawn {
		return ""
	}
	return why
}
