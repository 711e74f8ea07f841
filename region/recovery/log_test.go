package recovery_test

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"testing"
	"uuid"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/recovery"
)

// process is a Log, and the flags in its database.
type process struct {
	log    recovery.LogMachine
	stored recovery.PersistedFlags
}

// step performs the actions of a step as the writer does, except that it does not begin an epoch.
func (p process) step(in recovery.LogInput) (process, recovery.WriterActions) {
	in.StoredFlags = p.stored
	log, a := p.log.Step(in)
	stored := a.Flags
	if !a.StoreRollbackSuspicion && in.Event != recovery.EpochBegun {
		stored.Suspicion = p.stored.Suspicion
	}
	return process{log, stored}, a
}

// logInputs returns every combination of facts for each event that can occur at any time.
func logInputs() (all []recovery.LogInput) {
	for bits := range 1 << 11 {
		has := func(i int) bool { return bits>>i&1 == 1 }
		rollback := func(i int) recovery.Rollback { return map[bool]recovery.Rollback{true: {Reason: "detected"}}[has(i)] }
		in := recovery.LogInput{
			Rollback: rollback(0), RegionLeaving: has(1), WasRemoved: has(2), CaughtUp: has(3), UnsyncedEpoch: has(4),
			MoveReason: map[bool]string{true: "moved"}[has(3) != has(4)],
			Stream:     recovery.StreamCheck{Rollback: rollback(4), MatchesDatabase: has(5), HoldsEarlierEpoch: has(6)},
			Peers:      recovery.PeerSurvey{AllPeersAccountedFor: has(7), DoneWaiting: has(8), Records: []recovery.PeerRecord{{AcknowledgesThisProcess: has(9), EpochReused: has(10)}}},
		}
		for in.Event = recovery.SessionOpened; in.Event <= recovery.RegionRemoved; in.Event++ {
			if in.Event == recovery.SessionOpened {
				in.LastWriterSession = uuid.UUID{byte(bits & 2)}
			}
			if in.Event == recovery.Tick || in.Event == recovery.WriteWaiting || bits < 1<<5 && in.Event != recovery.EpochBegun {
				all = append(all, in)
			}
			in.LastWriterSession = uuid.Nil()
		}
	}
	return all
}

// violation returns the safety rule that a step breaks, or "".
func violation(before, after process, in recovery.LogInput, a recovery.WriterActions) string {
	from, to := before.log.State, after.log.State
	verifies := in.Event == recovery.Tick || in.Event == recovery.WriteWaiting
	detected := from.RollbackDetected() || in.Rollback.Reason != "" || from.StreamUnchecked() && in.Stream.Reason != ""
	confirmed := verifies && !detected && in.Peers.AllPeersAccountedFor && !in.Peers.Records[0].EpochReused
	switch {
	case to == recovery.Verified && from != to && !confirmed:
		return "I14: the log is verified without every peer"
	case verifies && detected && (to != recovery.RolledBack || after.stored != recovery.PersistedFlags{Suspicion: region.SuspectRollback}):
		return "I14: a rollback is ignored, or not stored"
	case a.AdoptDatabase && (detected || !confirmed && !in.Peers.Records[0].AcknowledgesThisProcess):
		return "I18: a moved database is adopted after a rollback, or without a peer"
	case to.RollbackDetected() != (after.log.Rollback.Reason != ""):
		return "the state and the reason of a rollback disagree"
	case after.stored.EscrowVerified && !confirmed && (!before.stored.EscrowVerified || verifies && from.StreamUnchecked() && !in.Stream.MatchesDatabase):
		return "I18: the escrow account is verified by neither the peers nor the stream"
	case verifies && in.RegionLeaving && (after.stored.EscrowVerified || after.stored.Synced):
		return "I18: a leaving region keeps its flags"
	case after.stored.Synced && !before.stored.Synced && !in.CaughtUp:
		return "I7: the region is synced without catching up"
	case after.log.RollbackSuspicion < before.log.RollbackSuspicion && (in.Event != recovery.OwnWritesApplied || to != recovery.Verified):
		return "I10: a suspicion ends too early"
	case in.Event == recovery.WriteWaiting && in.Peers.DoneWaiting && to == recovery.Verifying && a.NewEpochReason == "":
		return "a write is refused although no rollback was detected"
	case a.NewEpochReason != "" && after.log.CheckNewEpoch(after.stored) != nil:
		return "the region would stop"
	}
	return ""
}

// The test visits every reachable state with every input. The transitions must be those of the manual's diagram.
func TestLog_IsSafeInEveryReachableState(t *testing.T) {
	var queue []process
	seen, edges := map[[3]any]bool{}, map[string]bool{}
	visit := func(from recovery.State, p process) {
		if from != p.log.State && from != "" {
			edges[string(from+" --> "+p.log.State)] = true
		}
		if key := [3]any{p.log.State, p.log.RollbackSuspicion, p.stored}; !seen[key] {
			seen[key], queue = true, append(queue, p)
		}
	}
	for i := range 16 {
		p, _ := process{stored: recovery.PersistedFlags{Suspicion: region.RollbackSuspicion(i / 4), EscrowVerified: i&1 > 0, Synced: i&2 > 0}}.step(recovery.LogInput{Event: recovery.SessionOpened})
		visit("", p)
	}
	for inputs := logInputs(); len(queue) > 0; queue = queue[1:] {
		for _, in := range inputs {
			before := queue[0]
			if in.Event == recovery.Appending && !before.log.State.Permits(recovery.MayAppendToLog) {
				continue
			}
			after, a := before.step(in)
			if rule := violation(before, after, in, a); rule != "" {
				t.Fatalf("%s\nbefore %+v\ninput %+v\nafter %+v", rule, before, in, after)
			}
			if in.Event == recovery.SessionOpened { // The diagram shows this event as its start.
				visit("", after)
				continue
			}
			visit(before.log.State, after)
			if a.StoreRollbackSuspicion { // The writer adopts this state even if the statement fails.
				visit(before.log.State, process{after.log, before.stored})
			}
			if a.NewEpochReason != "" {
				renewed, _ := after.step(recovery.LogInput{Event: recovery.EpochBegun})
				visit(after.log.State, renewed)
			}
		}
	}
	if got, want := slices.Sorted(maps.Keys(edges)), documentedLogTransitions(t); !slices.Equal(got, want) {
		t.Errorf("the transitions are\n%q\nand docs/protocols.md shows\n%q", got, want)
	}
}

func TestLog_AReconnectionKeepsOnlyAnUntouchedDatabaseVerified(t *testing.T) {
	own, other := uuid.UUID{1}, uuid.UUID{2}
	verified, _ := process{}.step(recovery.LogInput{Event: recovery.EpochBegun, Session: own})
	verified, _ = verified.step(recovery.LogInput{Event: recovery.SessionClosed, Session: own, Progress: recovery.CommitPosition{Epoch: 7, CommitCount: 10}})
	reopen := func(p process, lastWriter uuid.UUID, commits int64, reason string) process {
		p, _ = p.step(recovery.LogInput{
			Event: recovery.SessionOpened, LastWriterSession: lastWriter, Progress: recovery.CommitPosition{CommitCount: commits}, Rollback: recovery.Rollback{Reason: reason},
		})
		return p
	}
	paused, _ := verified.step(recovery.LogInput{Event: recovery.WriterPaused})
	for name, c := range map[string]struct {
		got  process
		want string
	}{
		"untouched":                     {reopen(verified, own, 11, ""), "verified 0"},
		"written by another process":    {reopen(verified, other, 11, ""), "unchecked 0"},
		"after a pause":                 {reopen(paused, own, 11, ""), "unchecked 0"},
		"marked":                        {reopen(verified, own, 11, "marked"), "restored 0"},
		"older":                         {reopen(verified, own, 9, ""), "restored 7"},
		"older, and committed to since": {reopen(reopen(verified, own, 9, ""), own, 11, ""), "restored 7"},
	} {
		if got := fmt.Sprint(c.got.log.State, " ", c.got.log.Rollback.HighestKnownEpoch); got != c.want {
			t.Errorf("%s: state and highest epoch are %q, want %q", name, got, c.want)
		}
	}
}

func TestLog_RefusesAnEpochThatWouldInheritARestoredEscrowAccount(t *testing.T) {
	err := recovery.LogMachine{State: recovery.RolledBack}.CheckNewEpoch(recovery.PersistedFlags{Suspicion: region.SuspectRollback, EscrowVerified: true})
	if !errors.Is(err, recovery.ErrInvariant) {
		t.Errorf("got %v, want ErrInvariant", err)
	}
}
