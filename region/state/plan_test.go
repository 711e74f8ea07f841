package state_test

import (
	"errors"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
)

func TestPlan_IdempotencyKeyIsUsedOnce(t *testing.T) {
	r := newReplica("us", state.HLC)
	incr := region.Write{Op: region.IncrCounter, Key: "a", Amount: 1, Idempotency: region.Idempotency{Key: "k", Hash: region.Checksum{1}}}
	other := incr
	other.Idempotency.Hash = region.Checksum{2}

	results, errs := r.write(time.Now(), incr, incr, other)
	if errs[0] != nil || errs[1] != nil || !errors.Is(errs[2], region.ErrIdempotencyKeyReused) {
		t.Fatalf("errors %v", errs)
	}
	if results[0].Replayed || !results[1].Replayed || results[1].Value != "1" {
		t.Errorf("in one group: %+v", results)
	}
	results, _ = r.write(time.Now(), incr)
	if !results[0].Replayed || results[0].Value != "1" {
		t.Errorf("in the next group: %+v", results[0])
	}
	if pn := r.rows.Counter["a"].New[r.origin]; pn.P != 1 {
		t.Errorf("the counter is %+v", pn)
	}
}

func TestPlan_OverflowChangesNothing(t *testing.T) {
	r := newReplica("us", state.HLC)
	_, errs := r.write(time.Now(),
		region.Write{Op: region.IncrCounter, Key: "a", Amount: crdt.MaxPN},
		region.Write{Op: region.IncrCounter, Key: "a", Amount: 1},
		region.Write{Op: region.IncrCounter, Key: "a", Amount: -1})
	if errs[0] != nil || !errors.Is(errs[1], region.ErrOverflow) || errs[2] != nil {
		t.Fatalf("errors %v", errs)
	}
	if got, want := r.rows.Counter["a"].New[r.origin].PN, (crdt.PN{P: crdt.MaxPN, N: 1}); got != want {
		t.Errorf("the counter is %+v, want %+v", got, want)
	}
}

func TestPlan_HandleBelongsToItsFirstClaimant(t *testing.T) {
	r := newReplica("us", state.HLC)
	claim := func(who string) region.Write { return region.Write{Op: region.ClaimHandle, Key: "h", Value: who} }
	release := func(who string) region.Write { return region.Write{Op: region.ReleaseHandle, Key: "h", Value: who} }
	steps := []struct {
		write region.Write
		want  region.Outcome
		held  string
		seq   uint64 // the entry on which the result depends
	}{
		{release("a"), region.HandleFree, "", 0},
		{claim("a"), region.HandleClaimed, "a", 1},
		{claim("a"), region.HandleAlreadyHeld, "a", 1},
		{claim("b"), region.HandleTaken, "a", 1},
		{release("b"), region.HandleTaken, "a", 1},
		{release("a"), region.Done, "", 2},
		{release("a"), region.HandleFree, "", 2},
		{claim("b"), region.HandleClaimed, "b", 3},
	}
	for i, s := range steps {
		results, errs := r.write(time.Now(), s.write)
		if errs[0] != nil {
			t.Fatalf("step %d: %v", i, errs[0])
		}
		if got := results[0]; got.Outcome != s.want || got.Value != s.held || got.Position.Seq != s.seq {
			t.Errorf("step %d: got %+v, want %+v", i, got, s)
		}
	}
}

// A claim of which too few regions knew is lost to that of another claimant, in a later term. Repeated with its key, it
// does not get its original result: two would hold the handle.
func TestPlan_AClaimThatWasLostIsNotRepeated(t *testing.T) {
	us, eu := newReplica("us", state.HLC), newReplica("eu", state.HLC)
	claim := region.Write{Op: region.ClaimHandle, Key: "h", Value: "a", Handle: region.HandleArgs{Term: 1}, Idempotency: region.Idempotency{Key: "k", Hash: region.Checksum{1}}}
	us.write(time.Now(), claim)
	eu.write(time.Now(), region.Write{Op: region.ClaimHandle, Key: "h", Value: "b", Handle: region.HandleArgs{Term: 2}})
	deliver(us, eu)
	claim.Handle.Term = 3
	if results, errs := us.write(time.Now(), claim); errs[0] != nil || results[0].Outcome != region.HandleTaken || results[0].Value != "b" {
		t.Errorf("the result is %+v, %v", results[0], errs[0])
	}
}

// Who saw a write beats it, whatever the clocks say: read-your-writes under a clock
// that is an hour ahead elsewhere.
func TestPlan_LaterWriteBeatsAFastClock(t *testing.T) {
	now := time.Now()
	us, eu := newReplica("us", state.HLC), newReplica("eu", state.HLC)
	put := func(v string) region.Write { return region.Write{Op: region.PutProfile, Key: "p", Value: v} }
	eu.write(now.Add(time.Hour), put(`"eu"`))
	deliver(us, eu)
	us.write(now, put(`"us"`))
	deliver(eu, us)
	for _, r := range []*replica{us, eu} {
		if got := r.rows.Profile["p"].New.Value; got != `"us"` {
			t.Errorf("%s shows %s", r.origin, got)
		}
	}
	if sum := eu.ledger[state.LedgerKey{Origin: eu.origin, Class: region.Profile}]; sum.Superseded != 1 {
		t.Errorf("eu's write ended as %+v, want superseded", sum)
	}
}

func TestPlan_RemovingNothingIsNoEvent(t *testing.T) {
	r := newReplica("us", state.HLC)
	r.write(time.Now(),
		region.Write{Op: region.RemoveTag, Key: "a", Member: "x"},
		region.Write{Op: region.PatchPrefs, Key: "a", Fields: []region.Field{{Name: "f", Null: true}}})
	if len(r.log) != 0 {
		t.Errorf("the log has %d entries", len(r.log))
	}
}

// A database restored from before some events gets them back from a peer, and records
// them as it did when it wrote them.
func TestTx_PreviousLogIsRecordedAsItWas(t *testing.T) {
	r := newReplica("us", state.HLC)
	writes := []region.Write{
		{Op: region.PutProfile, Key: "p", Value: "1"},
		{Op: region.IncrCounter, Key: "c", Amount: 1},
		{Op: region.AddTag, Key: "t", Member: "x"},
		{Op: region.PatchPrefs, Key: "o", Fields: []region.Field{{Name: "f", Value: "1"}}},
		{Op: region.ClaimHandle, Key: "h", Value: "a"},
	}
	r.write(time.Now(), writes...)
	restored := r.clone()
	restored.reborn(2)
	r.write(time.Now(), append(writes, region.Write{Op: region.RemoveTag, Key: "t", Member: "x"})...)
	if !deliver(restored, r) {
		t.Fatal("the entry was not applied")
	}
	if diff := cmp.Diff(r.ledger, restored.ledger); diff != "" {
		t.Errorf("the ledgers differ:\n%s", diff)
	}
	if got := r.ledger[state.LedgerKey{Origin: r.origin, Class: region.Tags}]; got != (state.EventCounts{Committed: 3, Merged: 1, Superseded: 1, Removed: 1}) {
		t.Errorf("tags are recorded as %+v", got)
	}
}

// Two leaders write one handle: the first, whose clock is an hour ahead, does not know yet that its term is
// over. The decision of the later term wins in every region, and the first one rejects writes once it has applied it.
func TestPlan_DecisionsOfALaterTermWin(t *testing.T) {
	now := time.Now()
	us, eu := newReplica("us", state.HLC), newReplica("eu", state.HLC)
	writeInTerm := func(op region.Op, who string, term uint64) region.Write {
		return region.Write{Op: op, Key: "h", Value: who, Handle: region.HandleArgs{Term: term}}
	}
	for range 3 { // the more often it changes, the later is its stamp
		us.write(now.Add(time.Hour), writeInTerm(region.ClaimHandle, "a", 6), writeInTerm(region.ReleaseHandle, "a", 6))
	}
	us.write(now.Add(time.Hour), writeInTerm(region.ClaimHandle, "a", 6))
	eu.write(now, writeInTerm(region.ClaimHandle, "b", 7))
	deliver(us, eu)
	deliver(eu, us)
	for _, r := range []*replica{us, eu} {
		if got := r.rows.Handle["h"].New.Value; got != "b" {
			t.Errorf("%s gives the handle to %q", r.origin, got)
		}
	}
	us.write(now, writeInTerm(region.ReleaseHandle, "b", 7))
	if _, errs := us.write(now, writeInTerm(region.ClaimHandle, "a", 6)); !errors.Is(errs[0], region.ErrUnavailable) {
		t.Errorf("a leader whose term is over accepts a write: %v", errs[0])
	}
}

// A new leader that does not know all earlier claims reports a holder only after it has reconfirmed the claim: a
// decision of a term between the two comes too late then.
func TestPlan_AnEarlierDecisionIsKept(t *testing.T) {
	now := time.Now()
	us, eu := newReplica("us", state.HLC), newReplica("eu", state.HLC)
	claim := func(who string, term uint64, keep bool) region.Write {
		return region.Write{Op: region.ClaimHandle, Key: "h", Value: who, Handle: region.HandleArgs{Term: term, RewriteInCurrentTerm: keep}}
	}
	us.write(now, claim("a", 1, false))
	eu.write(now, claim("b", 2, false))
	for i, w := range []region.Write{claim("a", 3, false), claim("c", 3, true), claim("a", 3, true)} {
		results, errs := us.write(now, w)
		want := []region.Outcome{region.HandleAlreadyHeld, region.HandleTaken, region.HandleAlreadyHeld}[i]
		if errs[0] != nil || results[0].Outcome != want || results[0].Value != "a" || len(us.log) != 1+min(i, 1) {
			t.Errorf("claim %d: %+v, %v, with %d entries", i, results[0], errs[0], len(us.log))
		}
	}
	deliver(us, eu)
	if got := us.rows.Handle["h"].New.Value; got != "a" {
		t.Errorf("the handle is %q's", got)
	}
}
