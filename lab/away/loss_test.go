package away

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/gen/audit"
	"github.com/pangea-db/pangea/gen/history"
	"github.com/pangea-db/pangea/gen/measure"
	"github.com/pangea-db/pangea/gen/workload"
	"github.com/pangea-db/pangea/lab/experiment"
	"github.com/pangea-db/pangea/lab/report"
	"github.com/pangea-db/pangea/tests/kit/reporttest"
)

// losses are an experiment of which every claim holds.
func losses() *DataLossResult {
	f := &DataLossResult{Fault: faultDestroyed, Rounds: []DataLossRound{{CorruptedLogComparison: EntryComparison{3, 2, 2}}}, HistoryCheck: flawless(), AckedWrites: map[WriteKind]AckedWriteStats{}}
	for _, k := range allWriteKinds() {
		f.AckedWrites[k] = AckedWriteStats{Total: 2}
	}
	f.AckedWrites[WriteKind{"prefs", ackLocal}] = AckedWriteStats{Total: 2, Lost: 1, OldestLostAge: 14600 * time.Microsecond}
	return f
}

func TestLoss_Claims(t *testing.T) {
	reporttest.WantFailedClaims(t, buildDataLossReport([]*DataLossResult{losses()}))
	const planted = "destroyed: the checker detects planted lost and duplicated writes"
	const entries, madeUp = "destroyed: every entry that a surviving region had stored is kept", "destroyed: the log comparison detects planted missing and altered entries"
	for _, test := range []struct {
		spoil func(*DataLossResult)
		want  []string
	}{
		{func(f *DataLossResult) { f.HistoryCheck.Properties[1].NumViolations = 1 }, []string{"destroyed: no write acknowledged as durable is missing", "destroyed: the RPO of tags with `X-Ack: peer` is 0"}},
		{func(f *DataLossResult) { f.Rounds[0].LogComparison.Missing = 1 }, []string{entries}},
		{func(f *DataLossResult) { f.Rounds[0].LogComparison.Changed = 1 }, []string{entries}},
		{func(f *DataLossResult) { f.Rounds[0].CorruptedLogComparison.Missing = 0 }, []string{madeUp}},
		{func(f *DataLossResult) { f.Rounds[0].CorruptedLogComparison.Changed = 1 }, []string{madeUp}},
		{func(f *DataLossResult) { f.Rounds[0].CorruptedLogComparison = EntryComparison{Missing: 3} }, []string{madeUp}},
		{func(f *DataLossResult) { f.Rounds[0].StateDifference = "they differ" }, []string{"destroyed: all regions converge after each round"}},
		{func(f *DataLossResult) { f.HistoryCheck.StateDifference = "they differ" }, []string{"destroyed: all regions converge after each round"}},
		{func(f *DataLossResult) { f.CasesWithoutPeerAckedWrite = 1 }, []string{"destroyed: in each mixed round, every region acknowledges durable writes of every class in the history"}},
		{func(f *DataLossResult) { f.HistoryCheck.SelfTestFailure = "a lost tag" }, []string{planted}},
		{func(f *DataLossResult) {
			f.AckedWrites[WriteKind{"prefs", ackLocal}] = AckedWriteStats{2, 1, time.Second}
		}, []string{"destroyed: lost unreplicated writes were younger than 1s", "destroyed: the RPO of prefs with `X-Ack: local` is below 1s"}},
		{func(f *DataLossResult) { f.AckedWrites[WriteKind{"tags", ackLocal}] = AckedWriteStats{2, 1, 0} }, []string{"destroyed: the RPO of tags with `X-Ack: local` is 0"}},
		{func(f *DataLossResult) { f.AckedWrites[WriteKind{"counter", ackLocal}] = AckedWriteStats{2, 1, 0} }, []string{"destroyed: the RPO of counter with `X-Ack: local` is 0"}},
		{func(f *DataLossResult) { f.AckedWrites[WriteKind{stockClass, ackPeer}] = AckedWriteStats{2, 1, 0} }, []string{"destroyed: the RPO of stock with `X-Ack: peer` is 0"}},
	} {
		f := losses()
		test.spoil(f)
		reporttest.WantFailedClaims(t, buildDataLossReport([]*DataLossResult{f}), test.want...)
	}
}

// Of nothing, no claim holds.
func TestLoss_OfNoRounds(t *testing.T) {
	reporttest.WantAllClaimsFailed(t, buildDataLossReport([]*DataLossResult{{Fault: faultDestroyed, HistoryCheck: &experiment.HistoryCheckResult{SelfTestFailure: "?"}}}))
}

// A round counts what its region had acknowledged before it was lost, and what is gone of that.
func TestLosses_Count(t *testing.T) {
	begun := time.Now()
	at := func(seconds int) time.Time { return begun.Add(time.Duration(seconds) * time.Second) }
	f := &DataLossResult{AckedWrites: map[WriteKind]AckedWriteStats{}, Rounds: []DataLossRound{
		{Outage: Outage{Region: "eu", LoadStart: at(0), InjectedAt: at(5)}},
		{Outage: Outage{Region: "us", LoadStart: at(10), InjectedAt: at(15)}},
	}}
	of := func(seconds int, by, ack string) history.Record {
		return history.Record{EndNanos: int64(seconds) * 1e9, ServedBy: by, AckLevel: ack, Class: workload.Tags, Kind: workload.AddTag, Outcome: measure.OK}
	}
	f.countAckedAndLostWrites(&history.History{
		Header:  history.Header{StartedAt: begun, InitialLedgers: history.LedgersByRegion{"us": nil, "eu": nil}},
		Records: []history.Record{of(1, "eu", ""), of(2, "eu", ackPeer), of(3, "us", ackPeer), of(6, "eu", ""), of(12, "eu", ""), of(14, "us", ackLocal)},
	}, []audit.LostWrite{{Record: of(1, "eu", ""), AgeAtLoss: 4 * time.Second}})
	if first, second := f.Rounds[0].AckedWrites, f.Rounds[1].AckedWrites; first != (AckedWriteStats{2, 1, 4 * time.Second}) || second != (AckedWriteStats{Total: 1}) {
		t.Errorf("got %+v and %+v", first, second)
	}
	if alone, both := f.AckedWrites[WriteKind{"tags", ackLocal}], f.AckedWrites[WriteKind{"tags", ackPeer}]; alone != (AckedWriteStats{2, 1, 4 * time.Second}) || both != (AckedWriteStats{Total: 1}) {
		t.Errorf("got %+v and %+v", alone, both)
	}
	if want := 2*2*5 - 2; f.CasesWithoutPeerAckedWrite != want {
		t.Errorf("%d kinds were not there, want %d", f.CasesWithoutPeerAckedWrite, want)
	}
}

func TestSequence_LosesItsLastWrites(t *testing.T) {
	failed := time.Now()
	s := writeSequence{ackedAt: []time.Time{failed.Add(-9), failed.Add(-5), failed.Add(-1)}}
	for survived, want := range []AckedWriteStats{{3, 3, 9}, {3, 2, 5}, {3, 1, 1}, {3, 0, 0}, {3, 0, 0}} {
		if s.survived = survived; s.stats(failed) != want {
			t.Errorf("%d survive: got %#v, want %#v", survived, s.stats(failed), want)
		}
	}
}

// A region still responds while its fault is injected.
func TestSequence_AgesCountToTheLastResponse(t *testing.T) {
	injected := time.Now()
	text := &writeSequence{kind: WriteKind{textClass, ackLocal}, ackedAt: []time.Time{injected.Add(2)}}
	stock := &writeSequence{kind: WriteKind{stockClass, ackLocal}, ackedAt: []time.Time{injected.Add(7)}, survived: 1}
	f := &DataLossResult{AckedWrites: map[WriteKind]AckedWriteStats{}}
	f.countSequences(&DataLossRound{Outage: Outage{FailedAt: injected}, sequences: []*writeSequence{text, stock}})
	if got, want := f.AckedWrites[text.kind], (AckedWriteStats{1, 1, 5}); got != want {
		t.Errorf("got %#v, want %#v", got, want)
	}
}

func TestLoss_GivesEachLoadAThirdOfTheDestroyedDisks(t *testing.T) {
	for fault, want := range map[string]string{faultDestroyed: "[delayed local-only delayed local-only mixed mixed]", faultKilled: "[mixed mixed mixed mixed mixed mixed]"} {
		var loads []lossLoad
		for i := range 6 {
			loads = append(loads, loadOfRound(fault, i, 6))
		}
		if got := fmt.Sprint(loads); got != want {
			t.Errorf("%s: got %s, want %s", fault, got, want)
		}
	}
}

func TestLoss_GivesTheLedgerEveryClassOfAllLoads(t *testing.T) {
	f := losses()
	f.Rounds = append(f.Rounds, DataLossRound{Load: localLoad}, DataLossRound{Load: delayedLoad})
	for _, k := range allWriteKinds() {
		f.add(&f.Rounds[0], k, AckedWriteStats{Total: 2})
		if k.Ack == ackLocal && k.Class != stockClass {
			f.add(&f.Rounds[1], k, AckedWriteStats{3, 1, 14600 * time.Microsecond})
			f.add(&f.Rounds[2], k, AckedWriteStats{Total: 4})
		}
	}
	r := buildDataLossReport([]*DataLossResult{f})
	r.Name = "loss"
	if page := string(report.RenderLedger(r)); strings.Count(page, "[0 of 2]") != 9 || strings.Count(page, "[1 of 9, 14.6 ms]") != 5 {
		t.Errorf("want five sums of all loads, and nine figures of the mixed load alone, in\n%s", page)
	}
}
