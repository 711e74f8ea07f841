package recovery_test

import (
	"fmt"
	"testing"
	"uuid"

	"github.com/pangea-db/pangea/region/recovery"
)

func (p process) after(in recovery.LogInput) process {
	p, _ = p.step(in)
	return p
}

// openMoved opens a session on a database with another identity.
func (p process) openMoved(session, lastWriter byte, commits int64) process {
	return p.after(recovery.LogInput{
		Event: recovery.SessionOpened, Session: uuid.UUID{session}, LastWriterSession: uuid.UUID{lastWriter}, Progress: recovery.CommitPosition{CommitCount: commits}, MoveReason: "moved",
	})
}

func (p process) close(session byte, commits int64) process {
	return p.after(recovery.LogInput{Event: recovery.SessionClosed, Session: uuid.UUID{session}, Progress: recovery.CommitPosition{CommitCount: commits}})
}

func TestLog_AMovedDatabaseKeepsItsStockOnlyIfItIsComplete(t *testing.T) {
	started := process{stored: recovery.PersistedFlags{EscrowVerified: true}}
	running := started.after(recovery.LogInput{Event: recovery.EpochBegun})
	closed := running.close(1, 10)
	lostFlag := process{running.after(recovery.LogInput{Event: recovery.RegionRemoved}).close(1, 10).log, started.stored}
	rolledBack := running.after(recovery.LogInput{Event: recovery.Tick, Rollback: recovery.Rollback{Reason: "detected"}})
	none := recovery.PeerSurvey{DoneWaiting: true}
	one := recovery.PeerSurvey{DoneWaiting: true, Records: []recovery.PeerRecord{{AcknowledgesThisProcess: true}}}
	all := recovery.PeerSurvey{DoneWaiting: true, Records: one.Records, AllPeersAccountedFor: true}
	const continues, frozen = "verified true true", "rolled-back false false"
	for name, c := range map[string]struct {
		process
		peers recovery.PeerSurvey
		want  string
	}{
		"complete":                      {closed.openMoved(2, 1, 10), all, continues},
		"with a commit in doubt":        {closed.openMoved(2, 1, 11), all, continues},
		"after a pause":                 {running.after(recovery.LogInput{Event: recovery.WriterPaused}).close(1, 10).openMoved(2, 1, 10), all, continues},
		"with a half-open session":      {closed.openMoved(2, 1, 10).openMoved(3, 2, 11), all, continues},
		"without a half-open session":   {closed.openMoved(2, 1, 10).openMoved(3, 1, 10), all, continues},
		"twice, and a peer is away":     {closed.openMoved(2, 1, 10).close(2, 11).openMoved(3, 2, 11), one, "verifying true true"},
		"all peers are away":            {closed.openMoved(2, 1, 10), none, "verifying false false"},
		"without a cleared flag":        {lostFlag.openMoved(2, 1, 10), one, "verifying false true"},
		"older":                         {closed.openMoved(2, 1, 9), all, frozen},
		"older, then half open":         {closed.openMoved(2, 1, 9).openMoved(3, 2, 10), all, frozen},
		"a fork of equal length":        {closed.openMoved(2, 1, 10).close(2, 11).openMoved(3, 1, 11), all, frozen},
		"written by another process":    {closed.openMoved(2, 9, 12), all, frozen},
		"a new process, then half open": {started.openMoved(2, 1, 10).openMoved(3, 2, 11), all, frozen},
		"without a rollback's mark":     {rolledBack.close(1, 10).openMoved(2, 1, 10), all, frozen},
	} {
		p, a := c.step(recovery.LogInput{Event: recovery.WriteWaiting, MoveReason: "moved", Peers: c.peers})
		if got := fmt.Sprintf("%s %t %t", p.log.State, p.stored.EscrowVerified, a.AdoptDatabase); got != c.want {
			t.Errorf("%s: state, verified escrow and adoption are %q, want %q", name, got, c.want)
		}
	}
}

func TestLog_OnlyTheLastStreamConfirmsTheDatabase(t *testing.T) {
	opened := process{stored: recovery.PersistedFlags{EscrowVerified: true, Synced: true}}.after(recovery.LogInput{Event: recovery.SessionOpened})
	for stored, want := range map[string]bool{"own": true, "": true, "other": false} {
		p, a := opened.step(recovery.LogInput{Event: recovery.Tick, StreamID: "own", StoredStreamID: stored, Stream: recovery.StreamCheck{MatchesDatabase: true}})
		if p.stored != (recovery.PersistedFlags{EscrowVerified: want, Synced: want}) || a.StoreStreamID != (stored != "own") {
			t.Errorf("the database names the stream %q, and the actions are %+v", stored, a)
		}
	}
}

func TestLog_ACompleteDatabaseWaitsForAnUnreadableStream(t *testing.T) {
	started := process{stored: recovery.PersistedFlags{EscrowVerified: true}}
	readable := recovery.LogInput{Event: recovery.Tick, Peers: recovery.PeerSurvey{AllPeersAccountedFor: true}}
	unreadable := readable
	unreadable.Stream = recovery.StreamCheck{Rollback: recovery.Rollback{Reason: "timeout"}, Unreadable: true}
	p := started.after(recovery.LogInput{Event: recovery.EpochBegun}).close(1, 10).openMoved(2, 1, 10)
	for range 5 {
		p = p.after(unreadable)
	}
	restarted := started.after(recovery.LogInput{Event: recovery.SessionOpened})
	got := []recovery.State{p.log.State, p.after(readable).log.State, p.after(unreadable).log.State, restarted.after(unreadable).log.State}
	if want := "[unchecked verified rolled-back rolled-back]"; fmt.Sprint(got) != want || !p.stored.EscrowVerified {
		t.Errorf("the states are %s, want %s; the flags are %+v", got, want, p.stored)
	}
}

func TestLog_AReadOnlyDatabaseServesOnlyIfItIsTheNewest(t *testing.T) {
	var started recovery.LogMachine
	running := process{}.after(recovery.LogInput{Event: recovery.EpochBegun}).close(1, 10).log
	endsWith := func(session byte, commits int64) recovery.LogInput {
		return recovery.LogInput{LastWriterSession: uuid.UUID{session}, Progress: recovery.CommitPosition{CommitCount: commits}}
	}
	matches, away, all := recovery.StreamCheck{MatchesDatabase: true}, recovery.PeerSurvey{DoneWaiting: true}, recovery.PeerSurvey{AllPeersAccountedFor: true}
	for name, c := range map[string]struct {
		log                recovery.LogMachine
		in                 recovery.LogInput
		confirmed, refused bool
	}{
		"untouched":               {running, endsWith(1, 10), true, false},
		"older":                   {running, endsWith(1, 9), false, true},
		"with a commit in doubt":  {running, endsWith(1, 11), false, true},
		"of another session":      {running, endsWith(2, 10), false, true},
		"before the peers report": {started, recovery.LogInput{Stream: matches}, false, false},
		"with its stream":         {started, recovery.LogInput{Stream: matches, Peers: away}, true, false},
		"with another stream":     {started, recovery.LogInput{Stream: matches, Peers: away, StreamID: "new"}, false, false},
		"with all peers":          {started, recovery.LogInput{Peers: all}, true, false},
		"moved":                   {started, recovery.LogInput{Peers: all, MoveReason: "moved"}, false, true},
	} {
		if confirmed, whyNot := c.log.CheckReadOnly(c.in); confirmed != c.confirmed || (whyNot != "") != c.refused {
			t.Errorf("%s: got %t, %q", name, confirmed, whyNot)
		}
	}
}
