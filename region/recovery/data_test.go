package recovery_test

import (
	"testing"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/recovery"
)

// The script follows a region that has lost its database, through every state.
func TestData_FromALostDatabaseToLeaving(t *testing.T) {
	eu, applied, peerApplied := crdt.Origin{Region: "eu", Epoch: 1}, uint64(0), uint64(10)
	in := recovery.DataInput{
		Now: time.Unix(1, 0), Log: recovery.Unchecked, Origin: crdt.Origin{Region: "us", Epoch: 2}, Empty: true,
		Target:  func() crdt.Vector { return crdt.Vector{eu: peerApplied} },
		Backlog: func(target crdt.Vector) string { return map[bool]string{true: "entries of eu"}[applied < target[eu]] },
	}
	var d recovery.Data
	for _, step := range []struct {
		name   string
		change func()
		event  recovery.DataEvent
		want   recovery.State
	}{
		{"start", func() { in.Closed = "closed" }, recovery.BecameStale, recovery.Closed},
		{"open", func() { in.Closed, in.Unacknowledged = "", []string{"eu"} }, 0, recovery.AwaitingPeers},
		{"a peer has more", func() { in.Outdated = "eu has more" }, 0, recovery.Outdated},
		{"rollback", func() { in.Outdated, in.Log, in.Suspicion = "", recovery.RolledBack, region.SuspectRollback }, 0, recovery.Outdated},
		{"new epoch", func() { in.Log = recovery.Verified }, 0, recovery.Replaying},
		{"partial replay", func() { in.Replay.Before = in.Origin }, recovery.Replayed, recovery.AwaitingPeers},
		{"timeout", func() { in.Now, in.PeerMissing = in.Now.Add(recovery.Timeout), true }, 0, recovery.NeedsSnapshot},
		{"install", func() { in.Donor = "eu" }, recovery.InstallBegun, recovery.Installing},
		{"failure", func() {}, recovery.InstallFailed, recovery.NeedsSnapshot},
		{"success", func() { in.Empty = false }, recovery.Installed, recovery.AwaitingPeers},
		{"report", func() { in.Unacknowledged = nil }, 0, recovery.CatchingUp},
		{"the target is fixed", func() { applied, peerApplied = 10, 20 }, 0, recovery.Ready},
		{"a gap while serving", func() { in.Gap.Reason = "gap" }, 0, recovery.Ready},
		{"failing merges", func() { in.Gap.Reason, in.Stalled = "", "refused" }, 0, recovery.Stalled},
		{"merges resume", func() { in.Stalled = "" }, recovery.BecameStale, recovery.CatchingUp},
		{"removed by the peers", func() { in.Unlisted = "unlisted" }, 0, recovery.Unlisted},
		{"removed here", func() { in.Leaving = "leaving" }, 0, recovery.Leaving},
		{"no heartbeat", func() { in.Blocked = "blocked" }, 0, recovery.Blocked},
	} {
		step.change()
		for _, in.Event = range []recovery.DataEvent{step.event, recovery.CheckReadiness} {
			d = d.Step(in)
		}
		if d.State != step.want || d.State.Permits(recovery.Serve) != (d.Reason == "") {
			t.Fatalf("%s: the state is %s (%q), want %s", step.name, d.State, d.Reason, step.want)
		}
	}
}

func TestData_AllowStaleDoesNotServeARolledBackDatabase(t *testing.T) {
	for log, want := range map[recovery.State]recovery.State{
		recovery.Unchecked: recovery.Ready, recovery.Verifying: recovery.Ready, recovery.Verified: recovery.Ready,
		recovery.Restored: recovery.Outdated, recovery.RolledBack: recovery.Outdated,
	} {
		d := recovery.Data{AllowStale: true}.Step(recovery.DataInput{Event: recovery.CheckReadiness, Log: log})
		if d.State != want {
			t.Errorf("the log is %s, and the data %s, want %s", log, d.State, want)
		}
	}
}
