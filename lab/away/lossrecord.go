package away

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/pangea-db/pangea/gen/audit"
	"github.com/pangea-db/pangea/gen/workload"
	"github.com/pangea-db/pangea/lab/experiment"
	"github.com/pangea-db/pangea/lab/report"
	"github.com/pangea-db/pangea/lab/trend"
)

const lossMethod = `In each round a random region fails under load at a random moment, and restarts some seconds later. A killed region keeps its disks, and a destroyed one
loses its database and log. A write is lost if the region acknowledged it and no region has it afterwards. Its age is the time from its acknowledgement to the region's last one, or to the start of the fault if that is later.
Texts and stocks are counted by their final values. The other classes are checked against the client history.
Removals of tags and fields can be lost like other writes, but are not counted, because the history does not show whether a removal changed anything.

The mixed load has all classes, with X-Ack: local and X-Ack: peer, and mostly passes through routers. It hides the cost of delayed shipping, because X-Ack: peer, stock,
handles and waits for a version vector all make a region ship immediately. A third of the rounds with destroyed disks therefore has a local-only load, without any of these.
Its counters, sets and texts are never delayed, and take earlier entries with them. Another third has the delayed load, which has only profiles and prefs.

The links stay up. Bytes that the region has written to a socket still arrive, including those that toxiproxy is delaying, as packets on a real link would.
A failure that also drops those bytes loses up to a link's one-way delay more. A region that is cut off first loses all writes since the cut.`

func buildDataLossReport(findings []*DataLossResult) *report.Record {
	r := &report.Record{Title: "Writes lost when a region is killed or destroyed", Description: lossMethod, RawData: findings}
	classes := report.Table{
		Caption: "The writes that the failed region had acknowledged, by load and without removals of tags and fields. The claims cover all loads.",
		Header:  []string{"fault", "load", "class", "X-Ack", "acknowledged", "lost", "oldest lost ms"},
	}
	spread := report.Table{
		Caption: "Medians and ranges of the rounds. Writes/s are those of the failed region. Seconds count from its restart.",
		Header:  []string{"fault", "load", "rounds", "writes/s", "lost", "oldest lost ms", "serves after s", "converged after s"},
	}
	rounds := report.Table{Header: []string{"fault", "round", "region", "fails at s", "down for s", "serves after s", "converged after s", "lost", "oldest lost ms", "entries missing"}}
	properties := experiment.NewConsistencyTable("fault")
	axis := report.Axis{Label: "round"}
	back := report.Chart{Title: "Time from the restart until the region serves, and until all regions converge", X: axis, Y: report.Axis{Label: "s"}}
	gone := report.Chart{Title: "Age of the oldest lost write", X: axis, Y: report.Axis{Label: "ms"}}
	for _, f := range findings {
		for i, x := range f.Rounds {
			rounds.Add(f.Fault, i+1, x.Region, formatSeconds(x.FaultDelay.Seconds(), x.Downtime.Seconds(), x.RecoveryTime.Seconds(), x.ConvergenceTime.Seconds()), x.AckedWrites.Lost, fmt.Sprintf("%.1f", x.AckedWrites.oldestLostMillis()), x.LogComparison.Missing)
		}
		for _, load := range []lossLoad{delayedLoad, localLoad, mixedLoad} {
			f.addLoadRows(&classes, &spread, load)
		}
		back.Curves = append(back.Curves, report.NumberedCurve(f.Fault+" serves", f.Rounds, recoverySeconds), report.NumberedCurve(f.Fault+" converged", f.Rounds, convergenceSeconds))
		gone.Curves = append(gone.Curves, report.NumberedCurve(f.Fault, f.Rounds, oldestLostMillis))
		f.HistoryCheck.AddConsistencyRows(&properties, f.Fault)
		checked := f.HistoryCheck.SumCheckCounts("counters", "tags", "registers")
		r.AcknowledgedWrites += uint64(checked.NumChecked - checked.NumUnknownOutcome)
		f.addAssertions(r.AssertionGroup(f.Fault + ": "))
	}
	r.Tables, r.Charts = []report.Table{classes, spread, properties, rounds}, []report.Chart{back, gone}
	return r
}

// addLoadRows summarises the rounds with one kind of load, if there are any.
func (f *DataLossResult) addLoadRows(classes, spread *report.Table, load lossLoad) {
	rounds := slices.DeleteFunc(slices.Clone(f.Rounds), func(r DataLossRound) bool { return r.Load != load })
	if len(rounds) == 0 {
		return
	}
	for _, k := range allWriteKinds() {
		var a AckedWriteStats
		for _, r := range rounds {
			a = a.plus(r.byKind[k])
		}
		if a != (AckedWriteStats{}) {
			classes.Add(f.Fault, load, k.Class, k.Ack, a.Total, a.Lost, fmt.Sprintf("%.1f", a.oldestLostMillis()))
		}
	}
	of := func(figure func(DataLossRound) float64, format string) string {
		return trend.SummariseBy(rounds, figure).FormatRange(format)
	}
	spread.Add(f.Fault, load, len(rounds), of(writeRate, "%.0f"), of(lostWrites, "%.0f"), of(oldestLostMillis, "%.1f"), of(recoverySeconds, "%.1f"), of(convergenceSeconds, "%.1f"))
}

func writeRate(r DataLossRound) float64          { return float64(r.AckedWrites.Total) / r.FaultDelay.Seconds() }
func recoverySeconds(r DataLossRound) float64    { return r.RecoveryTime.Seconds() }
func convergenceSeconds(r DataLossRound) float64 { return r.ConvergenceTime.Seconds() }
func lostWrites(r DataLossRound) float64         { return float64(r.AckedWrites.Lost) }
func oldestLostMillis(r DataLossRound) float64   { return r.AckedWrites.oldestLostMillis() }

func (f *DataLossResult) addAssertions(of report.AssertionGroup) {
	equal, n, difference := 0, len(f.Rounds), f.HistoryCheck.StateDifference
	for _, r := range f.Rounds {
		if difference = cmp.Or(difference, r.StateDifference); r.StateDifference == "" {
			equal++
		}
	}
	left := f.HistoryCheck.SumCheckCounts("counters", "tags", "registers", "handles")
	of.Assert(left.NumViolations == 0 && left.NumChecked > left.NumUnknownOutcome, "no write acknowledged as durable is missing", "%d violations in %d writes, %d with unknown outcome", left.NumViolations, left.NumChecked, left.NumUnknownOutcome)
	f.assertEntriesSurvived(of)
	of.Assert(difference == "" && n > 0, "all regions converge after each round", "%d of %d; %s", equal, n, cmp.Or(difference, "also at the end"))
	of.Assert(f.CasesWithoutPeerAckedWrite == 0 && n > 0, "in each mixed round, every region acknowledges durable writes of every class in the history", "%d combinations are missing", f.CasesWithoutPeerAckedWrite)
	of.Assert(f.HistoryCheck.SelfTestFailure == "", "the checker detects planted lost and duplicated writes", "%s", cmp.Or(f.HistoryCheck.SelfTestFailure, "all were detected"))
	if f.Fault == faultDestroyed {
		var alone AckedWriteStats
		for _, k := range allWriteKinds() {
			if k.Ack == ackLocal {
				alone = alone.plus(f.AckedWrites[k])
			}
		}
		of.AssertTiming(alone.OldestLostAge < maxRPO && alone.Total > 0, "lost unreplicated writes were younger than 1s", "%s", alone)
	}
	for _, k := range allWriteKinds() {
		f.assertRPO(of, k)
	}
}

// assertEntriesSurvived asserts that all regions end up with the log entries that the surviving regions had stored during each
// outage. It also asserts that the comparison detects deliberately corrupted entries.
func (f *DataLossResult) assertEntriesSurvived(of report.AssertionGroup) {
	var found, planted EntryComparison
	for _, r := range f.Rounds {
		found, planted = found.plus(r.LogComparison), planted.plus(r.CorruptedLogComparison)
	}
	n := len(f.Rounds)
	of.Assert(found.Missing == 0 && found.Changed == 0 && n > 0, "every entry that a surviving region had stored is kept", "%s, in %d rounds", found, n)
	of.Assert(planted.Missing > 0 && planted.Changed > 0 && planted.Changed == planted.Compared,
		"the log comparison detects planted missing and altered entries", "%s", planted)
}

// maxRPO limits the age of a locally acknowledged write that may be lost with a region's disks.
const maxRPO = time.Second

// assertRPO asserts that writes of kind k meet their recovery point objective (RPO).
func (f *DataLossResult) assertRPO(of report.AssertionGroup, k WriteKind) {
	a, text := f.AckedWrites[k], fmt.Sprintf("the RPO of %s with `X-Ack: %s`", k.Class, k.Ack)
	if f.Fault == faultDestroyed && k.Ack == ackLocal {
		of.AssertTiming(a.Total > 0 && a.OldestLostAge < maxRPO, text+" is below 1s", "%s", a)
		if k.Class == workload.Counter.String() || k.Class == workload.Tags.String() {
			of.AssertSpeed(a.Total > 0 && a.Lost == 0, text+" is 0", "%s", a) // This depends on how soon a write is shipped.
		}
		return
	}
	wrong := 0
	for _, class := range workload.Classes() {
		if class.String() == k.Class {
			wrong = f.HistoryCheck.SumCheckCounts(audit.PropertyNameOf(class)).NumViolations
		}
	}
	of.Assert(a.Total > 0 && a.Lost == 0 && wrong == 0, text+" is 0", "%s; %d violations", a, wrong)
}
