package state_test

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
)

// Three regions show what the reference model shows, after each step of seeded histories. PANGEA_HISTORIES sets their number, and
// PANGEA_SEED the first seed.
func TestExpiry_AgreesWithTheModel(t *testing.T) {
	n, losses := histories(1000), 0
	first, _ := strconv.ParseUint(os.Getenv("PANGEA_SEED"), 10, 64)
	for seed := first; seed < first+n; seed++ {
		h := newModelRun(t, seed, format.Newest)
		if difference := h.play(); difference != "" {
			h.fail("%s", difference)
		}
		losses += h.losses
	}
	t.Logf("the model agrees on %d histories, with %d records listed as lost", n, losses)
}

// The rules of format 6, which regions follow until all are upgraded, break the model in every class.
func TestExpiry_TheModelFindsTheRulesOfFormat6(t *testing.T) {
	found := map[region.Class]bool{}
	for seed := uint64(0); len(found) < 5; seed++ {
		if seed == 1500 {
			t.Fatalf("the model differs only for %v", found)
		}
		if h := newModelRun(t, seed, format.Stock); !found[h.class] && h.play() != "" {
			found[h.class] = true
		}
	}
}

// modelRun plays the same writes on regions and on the model. Its clocks are exact, and no region is restored.
type modelRun struct {
	*lifecycleWorld
	writes     []*modelWrite
	away       *memRegion // it exchanges nothing with the others
	difference string
	losses     int // the records that had to be listed
}

func newModelRun(t *testing.T, seed uint64, format format.Version) *modelRun {
	h := &modelRun{lifecycleWorld: newLifecycleWorld(t, seed)}
	for _, k := range h.regions {
		k.skew, k.format = 0, format
	}
	h.applied = func(*memRegion) {}
	h.reclaim = func(k *memRegion, writes ...region.Write) {
		if record := evaluate(h.appliedIn(k.applied)); len(record.parts) > 0 {
			h.difference = fmt.Sprintf("%s removes the expiry of a record that has %v", k.origin, record.parts)
		}
		h.commit(k, writes...)
	}
	return h
}

func (h *modelRun) appliedIn(v crdt.Vector) []*modelWrite {
	return slices.DeleteFunc(slices.Clone(h.writes), func(w *modelWrite) bool { return v[w.at.Origin] < w.at.Seq })
}

// play returns the first difference between a region and the model, or "".
func (h *modelRun) play() string {
	receive := h.checkingLosses(h.receive)
	catchUp := func(k *memRegion) {
		for !k.applied.Covers(h.heads()) {
			receive(k)
		}
	}
	steps := []func(*memRegion){h.write, h.write, h.write, h.write, receive, receive, receive, catchUp, h.collectStable, h.collectStable, h.sweep, h.checkingLosses(h.join), h.partition}
	for i := range 48 {
		h.now = h.now.Add(time.Duration(1+h.IntN(2)*h.IntN(600)) * time.Millisecond)
		k, step := h.regions[h.IntN(3)], h.IntN(len(steps))
		if i >= 45 {
			k, step, h.away = h.regions[i-45], 7, nil
		}
		if k == h.away {
			step = min(step, 3)
		}
		reported := len(h.story)
		steps[step](k)
		if len(h.story) > reported { // something has happened
			h.compare(k)
		}
		if h.difference != "" {
			return h.difference
		}
	}
	return ""
}

// checkingLosses adds the check of expiry property 5 to a step that merges.
func (h *modelRun) checkingLosses(merge func(*memRegion)) func(*memRegion) {
	return func(k *memRegion) {
		applied, earlier := h.appliedIn(k.applied), len(k.conflicts)
		merge(k)
		merged := slices.DeleteFunc(h.appliedIn(k.applied), func(w *modelWrite) bool { return slices.Contains(applied, w) })
		before := evaluate(applied)
		expired, listed := isExpiredByMerge(before, evaluate(h.appliedIn(k.applied)), h.now), false
		for _, c := range k.conflicts[earlier:] {
			if c.Reason() == region.ReasonExpired && (listed || !expired || !holdsParts(c, before.parts)) {
				h.difference = fmt.Sprintf("%s showed %s, and lists %+v", k.origin, before.shown(h.now), k.conflicts[earlier:])
			}
			listed = listed || c.Reason() == region.ReasonExpired || c.Class != region.Prefs
		}
		if expired && isLost(k.origin, before, merged) {
			if h.losses++; !listed {
				h.difference = fmt.Sprintf("%s has lost %v, and does not list it", k.origin, before.parts)
			}
		}
	}
}

func holdsParts(c state.Conflict, parts map[string]string) bool {
	if value, single := parts[""]; single {
		return c.Loser.Value == value
	}
	return slices.Equal(partNames(c), slices.Sorted(maps.Keys(parts)))
}

func (h *modelRun) partition(k *memRegion) { h.away = []*memRegion{k, nil, nil}[h.IntN(3)] }

func (h *modelRun) compare(k *memRegion) {
	item := k.rows.Read([]region.Ref{{Class: h.class, Key: "k"}}, nil, 1<<20, nil).Items[0]
	if got, want := shownOf(item, h.now), evaluate(h.appliedIn(k.applied)).shown(h.now); got != want {
		h.difference = fmt.Sprintf("%s shows %s, and the model %s", k.origin, got, want)
	}
}

// write commits one write, or a group of two.
func (h *modelRun) write(k *memRegion) {
	if first := h.drawWrite(k, 0); h.IntN(5) > 0 {
		h.commit(k, first)
	} else {
		h.commit(k, first, h.drawWrite(k, 1))
	}
}

// commit makes writes in a region and in the model. Those that make no entry must change nothing in the model either.
func (h *modelRun) commit(k *memRegion, writes ...region.Write) {
	at, applied := region.Position{Origin: k.origin, Seq: k.applied[k.origin] + 1}, h.appliedIn(k.applied)
	before := len(applied)
	for _, w := range writes {
		if m := newModelWrite(w, at, h.now, applied); m != nil {
			applied = append(applied, m)
		}
	}
	h.do(k, writes...)
	if k.applied[k.origin] == at.Seq {
		h.writes = append(h.writes, applied[before:]...)
	} else if want := evaluate(applied).shown(h.now); want != evaluate(applied[:before]).shown(h.now) {
		h.difference = fmt.Sprintf("%s has written nothing for %+v, and the model shows %s", k.origin, writes, want)
	}
}

func (h *modelRun) drawWrite(k *memRegion, nth int) region.Write {
	record := evaluate(h.appliedIn(k.applied))
	w := region.Write{Key: "k", Value: fmt.Sprint(2*len(h.story) + nth), Member: fmt.Sprint(h.IntN(2)), Amount: 1 + h.Int64N(1000), Text: region.TextArgs{Offset: region.EndOfText}, MustExist: h.IntN(8) == 0}
	removes := h.IntN(4) == 0
	switch h.class {
	case region.Profile:
		w.Op = region.PutProfile
	case region.Counter:
		w.Op = region.IncrCounter
	case region.Tags:
		w.Op = map[bool]region.Op{false: region.AddTag, true: region.RemoveTag}[removes]
	case region.Prefs:
		w.Op = region.PatchPrefs
		if !removes {
			w.Fields = []region.Field{{Name: fmt.Sprint(h.IntN(4)), Value: w.Value}}
		}
	case region.Text:
		w.Op, w.Value = region.SpliceText, string(rune(0x4e00+2*len(h.story)+nth))
		if removes && nth == 0 && record.shown(h.now) != "absent" {
			w.Text.Offset, w.Text.RemoveCount, w.Value = 0, len(record.parts), ""
		}
	}
	switch n := h.IntN(14); {
	case n < 2:
		w = region.Write{Op: region.DeleteRecord, RecordClass: h.class, Key: "k"}
	case n < 5: // a fixed window, which may have ended while the request was under way
		w.Expires = region.ExpiryAt(h.now.Truncate(time.Second).Add(time.Duration(min(1, h.IntN(4))) * time.Second))
	case n < 8: // a sliding one, which may have passed
		w.ExpiresAfter = time.Duration(h.IntN(3000)-200) * time.Millisecond
	case n == 8:
		w.Expires = []region.Expiry{region.NeverExpires, region.ExpiryAt(h.now.Add(time.Hour))}[h.IntN(2)]
	case n == 9 && nth == 0 && record.expiry().Passed(h.now):
		return region.Write{Op: region.ExpireRecord, RecordClass: h.class, Key: "k", Value: string(record.expiry()), BaseVersion: k.applied.Clone()}
	}
	if (w.Expires != "" || w.ExpiresAfter != 0) && h.IntN(4) == 0 {
		return region.Write{Op: region.SetExpiry, RecordClass: h.class, Key: "k", Expires: w.Expires, ExpiresAfter: w.ExpiresAfter}
	}
	w.MustNotExist = !w.MustExist && h.IntN(10) == 0
	return w
}
