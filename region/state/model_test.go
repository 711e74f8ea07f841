package state_test

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// This file is the reference model of deletion and expiry. It has no rows, merges, tombstones or garbage collection. A record is the
// list of all writes to it, each with its time and the writes that its region had applied, and every read evaluates that list anew.

// near is how soon the expiry of an absent record has to pass for the next write to treat it as passed.
const near = 500 * time.Millisecond

// delay is how long after an expiry a write that carries it still belongs to the expired record.
const delay = 2 * time.Second

// modelWrite is one write of a client, or of the garbage collector.
type modelWrite struct {
	region.Write
	at   region.Position
	time crdt.Stamp
	saw  map[*modelWrite]bool

	// If rank is not 0, the write begins a generation at the time start. Of concurrent generations the highest rank wins, and those
	// of equal rank are one.
	rank, start crdt.Stamp
	// If expiry is not empty, the write sets it, and counts as written at expiryTime.
	expiry     region.Expiry
	expiryTime crdt.Stamp
}

// modelRecord is what some writes amount to.
type modelRecord struct {
	parts       map[string]string        // fields, tags or characters; a profile or a counter has one part without a name
	rank, start crdt.Stamp               // of its generation
	after       []crdt.Stamp             // the expiries that have begun its generation
	sources     map[string][]*modelWrite // the writes that each part, and the expiry, consists of
	setter      modelWrite               // of its expiry
}

func (r modelRecord) expiry() region.Expiry {
	if r.setter.expiry == region.NeverExpires {
		return ""
	}
	return r.setter.expiry
}

// shown is what a client reads. An absent record shows no expiry.
func (r modelRecord) shown(now time.Time) string {
	if len(r.parts) == 0 || r.expiry().Passed(now) {
		return "absent"
	}
	return fmt.Sprint(r.parts, " ", r.expiry())
}

// newModelWrite works out what a write means, from the writes that its region had applied. It returns nil if the write is refused or has no effect.
func newModelWrite(w region.Write, at region.Position, now time.Time, applied []*modelWrite) *modelWrite {
	if w.ExpiresAfter != 0 {
		w.Expires = region.ExpiryAt(now.Add(w.ExpiresAfter))
	}
	m := &modelWrite{Write: w, at: at, time: crdt.StampAt(now), saw: map[*modelWrite]bool{}}
	for _, earlier := range applied {
		m.saw[earlier], m.time = true, max(m.time, earlier.time+100) // the writes of an entry have one time, and an order
	}
	before := evaluate(applied)
	expired := before.expiry().Passed(now)
	endsFirst := w.Expires != "" && w.Expires <= before.expiry() && !w.Expires.Passed(now)
	if len(before.parts) == 0 && before.expiry().Passed(now.Add(near)) && !endsFirst && len(evaluate([]*modelWrite{m}).parts) > 0 {
		expired = true
	}
	switch {
	case (w.MustExist || w.Op == region.SetExpiry) && before.shown(now) == "absent", w.MustNotExist && before.shown(now) != "absent":
		return nil
	case w.Op == region.DeleteRecord:
		if w.RecordClass != region.Counter && w.RecordClass != region.Tags {
			m.rank, m.start = m.time, m.time
		}
		return m
	case w.Op == region.RemoveOrphanedExpiry && before.expiry().Passed(now.Add(near)):
		return nil
	case w.Op == region.RemoveOrphanedExpiry:
		m.expiry, m.expiryTime = region.NeverExpires, before.setter.expiryTime+1
		return m
	case w.Op != region.ExpireRecord && w.Expires.Passed(now) && !w.Expires.Passed(now.Add(-delay)) && slices.Contains(before.after, stampOf(w.Expires)):
		return nil // It ends with the previous record.
	case expired && w.Op != region.ExpireRecord && !w.Expires.Passed(now) && len(evaluate([]*modelWrite{m}).parts) == 0:
		return m // It only removes, so it begins no generation and sets no expiry.
	case expired:
		end, _ := before.expiry().Time()
		m.rank, m.start = before.start+1, max(min(crdt.StampAt(end), crdt.StampAt(now)+1), before.setter.expiryTime+1, before.start+1)
		if w.Expires.Passed(now) { // it begins no record
			m.Op = region.ExpireRecord
			return m
		}
	}
	exists := len(evaluate(append(slices.Clone(applied), m)).parts) > 0
	switch {
	case w.Expires == region.NeverExpires || w.Expires != "" && exists:
		m.expiry, m.expiryTime = w.Expires, m.time
	case exists && !expired && len(before.parts) == 0 && before.expiry() != "": // a new record inherits no expiry
		m.expiry, m.expiryTime = region.NeverExpires, before.setter.expiryTime+1
	}
	return m
}

func stampOf(e region.Expiry) crdt.Stamp {
	at, _ := e.Time()
	return crdt.StampAt(at)
}

// evaluate returns the record that consists of some writes, which are in the order of their times.
func evaluate(writes []*modelWrite) modelRecord {
	r, rank := modelRecord{parts: map[string]string{}, sources: map[string][]*modelWrite{}}, crdt.Stamp(0)
	for _, w := range writes {
		rank = max(rank, w.rank)
	}
	r.rank = rank
	beginners := slices.DeleteFunc(slices.Clone(writes), func(w *modelWrite) bool { return w.rank != rank || rank == 0 })
	sum := int64(0)
	for _, w := range writes {
		if rank > 0 && !slices.ContainsFunc(beginners, func(b *modelWrite) bool { return b == w || w.saw[b] }) {
			continue // it belongs to another generation
		}
		if w.rank == rank {
			r.start = max(r.start, w.start)
			if rank > 0 && w.Op != region.DeleteRecord {
				r.after = append(r.after, w.start)
			}
		}
		if w.expiry != "" && w.expiryTime > r.setter.expiryTime {
			r.setter, r.sources["expiry"] = *w, []*modelWrite{w}
		}
		if slices.ContainsFunc(writes, func(later *modelWrite) bool { return later.saw[w] && later.removes(w) }) {
			continue
		}
		switch w.Op {
		case region.PutProfile:
			r.parts[""], r.sources[""] = w.Value, []*modelWrite{w}
		case region.IncrCounter:
			sum += w.Amount
			r.parts[""], r.sources[""] = fmt.Sprint(sum), append(r.sources[""], w)
		case region.AddTag:
			r.parts[w.Member], r.sources[w.Member] = "", append(slices.DeleteFunc(r.sources[w.Member], func(add *modelWrite) bool { return w.saw[add] }), w)
		case region.PatchPrefs:
			for _, f := range w.Fields {
				r.parts[f.Name], r.sources[f.Name] = f.Value, []*modelWrite{w}
			}
		case region.SpliceText:
			for _, character := range w.Value {
				r.parts[string(character)], r.sources[string(character)] = "", []*modelWrite{w}
			}
		}
	}
	return r
}

// isExpiredByMerge reports whether a record was readable before a merge, and has expired or been replaced by a new generation after it.
func isExpiredByMerge(before, after modelRecord, now time.Time) bool {
	return before.shown(now.Add(near)) != "absent" && (after.rank != before.rank || after.expiry().Passed(now.Add(near)))
}

// isLost reports whether the region with the given log must list a record that the merged writes have expired. It must if they had not seen one
// of its writes to the record, unless a client has deleted the record, or has given a counter an expiry in the past.
func isLost(log crdt.Origin, before modelRecord, merged []*modelWrite) bool {
	onRequest := func(m *modelWrite) bool {
		return m.Op == region.DeleteRecord || m.Class() == region.Counter && m.expiry.Passed(m.time.Time())
	}
	unseen := func(w *modelWrite) bool {
		return w.at.Origin == log && !slices.ContainsFunc(merged, func(m *modelWrite) bool { return m.saw[w] })
	}
	return !slices.ContainsFunc(merged, onRequest) && slices.ContainsFunc(slices.Concat(slices.Collect(maps.Values(before.sources))...), unseen)
}

// removes reports whether m removes a write that it has seen. An edit of a text removes all characters, or none.
func (m *modelWrite) removes(w *modelWrite) bool {
	return m.Op == region.DeleteRecord || m.Op == region.RemoveTag && m.Member == w.Member || m.Op == region.SpliceText && m.Text.RemoveCount > 0
}

// shownOf is modelRecord.shown for the rows of a region.
func shownOf(item region.Item, now time.Time) string {
	if !item.Exists || item.Expires.Passed(now) {
		return "absent"
	}
	parts := map[string]string{}
	for _, part := range item.Members {
		parts[part.Name] = part.Value
	}
	if item.Class == region.Text {
		clear(parts)
		for _, character := range item.Value() {
			parts[string(character)] = ""
		}
	}
	return fmt.Sprint(parts, " ", item.Expires)
}
