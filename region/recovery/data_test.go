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
		Now: time.Unix(1, 0), OwnLogState: recovery.StreamNotChecked, Origin: crdt.Origin{Region: "us", Epoch: 2}, DatabaseEmpty: true,
		CatchUpTarget:   func() crdt.Vector { return crdt.Vector{eu: peerApplied} },
		DescribeBacklog: func(target crdt.Vector) string { return map[bool]string{true: "entries of eu"}[applied < target[eu]] },
	}
	var d recovery.DataMachine
	for _, step := range []struct {
		name   string
		change func()
		event  recovery.DataEvent
		want   recovery.State
	}{
		{"start", func() { in.WhyDatabaseClosed = "closed" }, recovery.BecameStale, recovery.DatabaseClosed},
		{"open", func() { in.WhyDatabaseClosed, in.PeersYetToAcknowledge = "", []string{"eu"} }, 0, recovery.AwaitingPeers},
		{"a peer has more", func() { in.WhyDatabaseOutdated = "eu has more" }, 0, recovery.DatabaseOutdated},
		{"rollback", func() {
			in.WhyDatabaseOutdated, in.OwnLogState, in.RollbackSuspicion = "", recovery.RolledBack, region.SuspectRollback
		}, 0, recovery.DatabaseOutdated},
		{"new epoch", func() { in.OwnLogState = recovery.Verified }, 0, recovery.ReplayingStream},
		{"partial replay", func() { in.Replay.CurrentLog = in.Origin }, recovery.StreamReplayed, recovery.AwaitingPeers},
		{"timeout", func() { in.Now, in.PeerMissing = in.Now.Add(recovery.PeerReportTimeout), true }, 0, recovery.NeedsSnapshot},
		{"install", func() { in.SnapshotDonor = "eu" }, recovery.InstallBegun, recovery.InstallingSnapshot},
		{"failure", func() {}, recovery.InstallFailed, recovery.NeedsSnapshot},
		{"success", func() { in.DatabaseEmpty = false }, recovery.SnapshotInstalled, recovery.AwaitingPeers},
		{"report", func() { in.PeersYetToAcknowledge = nil }, 0, recovery.CatchingUp},
		{"the target is fixed", func() { applied, peerApplied = 10, 20 }, 0, recovery.Ready},
		{"a gap while serving", func() { in.Gap.Reason = "gap" }, 0, recovery.Ready},
		{"failing merges", func() { in.Gap.Reason, in.WhyMergeStalled = "", "refused" }, 0, recovery.MergeStalled},
		{"merges resume", func() { in.WhyMergeStalled = "" }, recovery.BecameStale, recovery.CatchingUp},
		{"removed by the peers", func() { in.WhyUnlistedByPeers = "unlisted" }, 0, recovery.UnlistedByPeers},
		{"removed here", func() { in.WhyLeaving = "leaving" }, 0, recovery.Leaving},
		{"no heartbeat", func() { in.WhyWriterBlocked = "blocked" }, 0, recovery.WriterBlocked},
	} {
		step.change()
		for _, in.Event = range []recovery.DataEvent{step.event, recovery.CheckReadiness} {
			d = d.Step(in)
		}
		if d.State != step.want || d.State.Permits(recovery.MayServeClients) != (d.NotReadyReason == "") {
			t.Fatalf("%s: the state is %s (%q), want %s", step.name, d.State, d.NotReadyReason, step.want)
		}
	}
}

func TestData_AllowStaleDoesNotServeARolledBackDatabase(t *testing.T) {
	for log, want := range map[recovery.State]recovery.State{
		recovery.StreamNotChecked: recovery.Ready, recovery.Verifying: recovery.Ready, recovery.Verified: recovery.Ready,
		recovery.Restored: recovery.DatabaseOutdated, recovery.RolledBack: recovery.DatabaseOutdated,
	} {
		d := recovery.DataMachine{AllowStale: true}.Step(recovery.DataInput{Event: recovery.CheckReadiness, OwnLogState: log})
		if d.State != want {
			t.Errorf("the log is %s, and the data %s, want %s", log, d.State, want)
		}
	}
}
