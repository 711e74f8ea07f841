package state_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/region"
)

// writeOf returns a write that puts a digit into the record k of any class.
func writeOf(op region.Op, digit string) region.Write {
	return region.Write{Op: op, Key: "k", Value: digit, Member: digit, Amount: 1, Fields: []region.Field{{Name: digit, Value: digit}}}
}

func deletionOf(class region.Class) region.Write {
	return region.Write{Op: region.DeleteRecord, RecordClass: class, Key: "k"}
}

func ifAbsent(w region.Write) region.Write {
	w.MustNotExist = true
	return w
}

func ifMatch(w region.Write, tags ...region.ETag) region.Write {
	w.IfMatch = tags
	return w
}

func atomically(writes ...region.Write) region.Write {
	return region.Write{Op: region.AtomicBatch, BatchWrites: writes}
}

// expect commits writes in ap, together with the new entries of eu. want has "ok" or the failed condition for each write.
func (w *lifecycleWorld) expect(want string, writes ...region.Write) []region.Result {
	w.t.Helper()
	ap, eu := w.regions[0], w.regions[1]
	results, errs := w.mergeAndDo(ap, w.logs[eu.origin][ap.applied[eu.origin]:], writes...)
	var got []string
	for _, err := range errs {
		outcome := "ok"
		if failed, ok := errors.AsType[*region.ConditionError](err); ok {
			outcome = failed.Reason + failed.Value
		} else if err != nil {
			outcome = err.Error()
		}
		got = append(got, outcome)
	}
	if strings.Join(got, " ") != want {
		w.t.Fatalf("%s: got %v, want %s", writes[0].Class(), got, want)
	}
	return results
}

func TestMustNotExist_InEveryClass(t *testing.T) {
	for _, op := range []region.Op{region.PutProfile, region.PatchPrefs, region.IncrCounter, region.AddTag, region.SpliceText} {
		w := newLifecycleWorld(t, 0)
		one, two, del := ifAbsent(writeOf(op, "1")), ifAbsent(writeOf(op, "2")), deletionOf(op.Class())
		expire := region.Write{Op: region.SetExpiry, RecordClass: op.Class(), Key: "k", ExpiresAfter: time.Minute}
		w.expect(region.ErrNotFound.Error(), expire)
		w.expect("exists ok exists", atomically(one, two), one, two)
		w.expect("exists exists", two, ifAbsent(del))
		w.expect("ok", atomically(del, two, expire))
		w.now = w.now.Add(time.Minute - time.Millisecond)
		w.expect("exists", one)
		w.now = w.now.Add(time.Millisecond)
		w.expect("ok exists ok", one, two, del)
		w.catchUp(w.regions[1])
		w.do(w.regions[1], two)
		w.expect("exists", one)
	}
}

// Deleted rows may hide a live one, unless the same transaction has deleted them all.
func TestMustNotExist_OfALargeDeletedSet(t *testing.T) {
	w := newLifecycleWorld(t, 0)
	var adds []region.Write
	for i := range 2100 {
		adds = append(adds, writeOf(region.AddTag, fmt.Sprint(i)))
	}
	w.do(w.regions[0], adds...)
	w.expect("ok", atomically(deletionOf(region.Tags), ifAbsent(writeOf(region.AddTag, "z"))))
	if _, errs := w.mergeAndDo(w.regions[0], nil, ifAbsent(writeOf(region.AddTag, "y"))); !errors.Is(errs[0], region.ErrUnavailable) {
		t.Errorf("got %v, want a temporary refusal", errs[0])
	}
}

func TestIfMatch_SeesEarlierWritesAndMerges(t *testing.T) {
	for op, values := range map[region.Op][3]string{region.PutProfile: {"2", "3", "4"}, region.PatchPrefs: {`{"1":1,"2":2}`, `{"1":1,"2":2,"3":3}`, `{"4":4}`}} {
		w := newLifecycleWorld(t, 0)
		eu, one, del := w.regions[1], writeOf(op, "1"), deletionOf(op.Class())
		eu.skew = time.Minute
		tag := w.expect("gone ok", ifMatch(one, 0), one)[1].ETag
		tag = w.expect("ok changed"+values[0], ifMatch(writeOf(op, "2"), 0, tag), ifMatch(del, tag))[0].ETag
		w.expect("changed"+values[1], atomically(writeOf(op, "3"), ifMatch(one, tag)))
		w.expect("gone", atomically(ifMatch(del, tag), ifMatch(one, tag)))

		w.catchUp(eu)
		theirs, _ := w.mergeAndDo(eu, nil, ifMatch(writeOf(op, "3"), tag))
		w.expect("changed"+values[1]+" ok", ifMatch(one, tag), ifMatch(one, theirs[0].ETag))
		for i := range 5 { // The record gets so wide that its rows outlast its deletion.
			w.expect("ok", writeOf(op, fmt.Sprint(5+i)))
		}
		theirs, _ = w.mergeAndDo(eu, nil, del, writeOf(op, "4"))
		expire := region.Write{Op: region.SetExpiry, RecordClass: op.Class(), Key: "k", ExpiresAfter: time.Hour, IfMatch: []region.ETag{theirs[1].ETag}}
		w.expect("changed"+values[2]+" ok", ifMatch(one, tag), expire)
		w.expect("ok", expire)
		w.now = w.now.Add(time.Hour)
		w.expect("gone", expire)
	}
}

func TestIfMatch_ATransactionReturnsBoundedValues(t *testing.T) {
	w, large := newLifecycleWorld(t, 0), writeOf(region.PatchPrefs, "1")
	large.Fields[0].Value = strings.Repeat("1", 200_000)
	w.expect("ok", large)
	_, errs := w.mergeAndDo(w.regions[0], nil, slices.Repeat([]region.Write{ifMatch(large, 0)}, 8)...)
	for i, err := range errs {
		if failed, ok := errors.AsType[*region.ConditionError](err); !ok || failed.ETag == 0 || (failed.Value != "") != (i < 6) {
			t.Errorf("write %d: got %v, want a tag, and a value only for the first six", i, err)
		}
	}
}

func TestChanged_OfTagWrites(t *testing.T) {
	w := newLifecycleWorld(t, 0)
	add, remove := writeOf(region.AddTag, "1"), writeOf(region.RemoveTag, "1")
	add.ExpiresAfter = time.Second
	results := w.expect("ok ok ok ok ok", add, add, remove, remove, add)
	w.expect("ok", deletionOf(region.Tags))
	results = append(results, w.expect("ok", atomically(add, add))[0].BatchResults()...)
	for _, onExpiredSet := range []region.Write{add, remove} {
		w.now = w.now.Add(time.Second)
		results = append(results, w.expect("ok", onExpiredSet)...)
	}
	for i, result := range results {
		if want := "ynynyynyn"[i] == 'y'; result.Changed != want {
			t.Errorf("write %d: changed is %t", i, result.Changed)
		}
	}
}

func TestSetExpiry_InTwoRegionsCausesNoConflict(t *testing.T) {
	w := newLifecycleWorld(t, 0)
	tag := w.expect("ok", writeOf(region.PutProfile, "1"))[0].ETag
	expire := region.Write{Op: region.SetExpiry, RecordClass: region.Profile, Key: "k", ExpiresAfter: time.Hour}
	w.catchUp(w.regions[1])
	w.expect("ok", expire)
	w.do(w.regions[1], expire)
	result := w.expect("ok", expire)[0]
	if result.ETag != tag || result.Expires != region.ExpiryAt(w.now.Add(time.Hour)) || len(w.regions[0].conflicts) != 0 {
		t.Errorf("got %+v and %d conflicts, want the tag %s and none", result, len(w.regions[0].conflicts), tag)
	}
	if events := w.logs[w.regions[1].origin][0].Events; len(events) != 1 || events[0].Kind != region.ExpirySet {
		t.Errorf("the entry has %+v, want only an expiry", events)
	}
}
