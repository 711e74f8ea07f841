package report

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/pangea-db/pangea/region"
)

const ledgerPage = "# Consistency ledger\n\n" +
	"This page shows what each class can lose, and the latency that it saves in return. `pangea exp ledger` generates it. " +
	"Each figure links to its record, which names the command, build and machine.\n\n%s\n\n" +
	"The recovery point (RPO) counts the failed region's acknowledged writes that were lost, with the age of the oldest. " +
	"Removals of tags and fields can be lost too, but are not counted. " +
	"Bytes already sent still arrive. A region that is cut off before its disks are destroyed loses all writes since the cut.\n\n" +
	"A third of the rounds with destroyed disks have only profiles and prefs, whose shipping may wait 10 ms.\n\n" +
	"Latencies are medians of concurrent clients that each write at most 100 times a second, from the fastest region to the slowest. A cross-region write has `X-Ack: peer`, or claims a handle. " +
	"[Performance](performance.md) has latencies under heavy load.\n\n" +
	"## Why these models\n\n" +
	"A write that is acknowledged within milliseconds cannot have reached another continent. No merge rule protects it from destroyed disks, even where a run lost none; " +
	"`X-Ack: peer` does, for one round trip.\n\n%s"

const notMeasured = "not measured"

// RenderSummaryPage renders ledger.md, which has a row for each data class with figures from the records in dir. The
// page's links assume that dir is a sibling directory named "results".
func RenderSummaryPage(dir string) ([]byte, error) {
	records, err := readRecords(dir)
	if err != nil {
		return nil, err
	}
	return RenderLedger(records...), nil
}

// RenderLedger renders ledger.md from the given records.
func RenderLedger(records ...*Record) []byte {
	l := ledger{}
	for _, r := range records {
		l[r.Name] = r
	}
	t := Table{Header: []string{
		"class", "model", "a conflict loses", "RPO, region killed", "RPO, disks destroyed", "the same with `X-Ack: peer`", "local write", "cross-region write",
	}}
	var reasons strings.Builder
	for _, c := range dataClassDescriptions() {
		t.Add("`"+c.name.String()+"`", c.consistencyModel, c.conflictLoss+": "+l.conflicts(c.name), l.lossesAndLatencies(c.name))
		fmt.Fprintf(&reasons, "- `%s` %s\n", c.name, c.rationale)
	}
	return fmt.Appendf(nil, ledgerPage, t.Markdown(), &reasons)
}

// ledger holds records by name. It quotes their printed tables and claims, so a reader who follows a link finds the
// same figure.
type ledger map[string]*Record

// find returns the submatches of pattern in each claim, and each row of the first table, that begins with it. Cells
// are separated by ";".
func (l ledger) find(record, pattern string) (found [][]string) {
	r := l[record]
	if r == nil || len(r.Tables) == 0 {
		return nil
	}
	rows := slices.Clone(r.Tables[0].Rows)
	for _, c := range r.Assertions {
		rows = append(rows, []string{c.Text, c.Observed})
	}
	wanted := regexp.MustCompile("^" + pattern)
	for _, row := range rows {
		if match := wanted.FindStringSubmatch(strings.Join(row, ";")); match != nil {
			found = append(found, match[1:])
		}
	}
	return found
}

// link links a figure to its record, and marks it if the record has a broken guarantee.
func (l ledger) link(record, figure string) string {
	if !l[record].PassedIgnoringTiming() {
		figure = "**BROKEN**: " + figure
	}
	return fmt.Sprintf("[%s](results/%s.md)", figure, record)
}

// conflicts returns the measured result of concurrent writes to one key.
func (l ledger) conflicts(class region.Class) string {
	record, pattern, format := "crdt", class.String()+`;\d+;(\d+);(\d+)`, "%[2]s lost in %[1]s conflicts"
	switch class {
	case region.Stock:
		record, pattern, format = "stock", `a stock sells all[^;]*;(\d+) of (\d+) sold`, "%s of %s sold"
	case region.Handle:
		record, pattern, format = "ownership", `[^;]*linearizable[^;]*;(\d+) of (\d+) handles`, "%s violations in %s handles"
	default:
	}
	found := l.find(record, pattern)
	if len(found) == 0 {
		return notMeasured
	}
	return l.link(record, fmt.Sprintf(format, found[0][0], found[0][1]))
}

func (l ledger) lossesAndLatencies(class region.Class) []string {
	defaultAck, local, remote := "local", l.latency(class.String()+` in [^,;]+`), l.latency(class.String()+` in [^,;]+, X-Ack: peer`)
	if class == region.Handle {
		defaultAck, local, remote = "peer", "none", l.latency(`handle of [^;]+`)
	}
	return []string{l.loss("killed", class, defaultAck), l.loss("destroyed", class, defaultAck), l.loss("destroyed", class, "peer"), local, remote}
}

// loss returns how many acknowledged writes the fault lost under all loads together.
func (l ledger) loss(fault string, class region.Class, ack string) string {
	var acknowledged, lost int
	var oldest float64
	for _, row := range l.find("loss", fmt.Sprintf(`%s;(?:[^;]+;)?%s;%s;(\d+);(\d+);(\d+(?:\.\d+)?)`, fault, class, ack)) {
		writes, _ := strconv.Atoi(row[0]) // The pattern admits only numbers.
		missing, _ := strconv.Atoi(row[1])
		age, _ := strconv.ParseFloat(row[2], 64)
		acknowledged, lost, oldest = acknowledged+writes, lost+missing, max(oldest, age)
	}
	if acknowledged == 0 {
		return notMeasured
	}
	figure := fmt.Sprintf("%d of %d", lost, acknowledged)
	if lost > 0 {
		figure += fmt.Sprintf(", %.1f ms", oldest)
	}
	return l.link("loss", figure)
}

// latency returns the range of the medians of the writes whose names match the pattern.
func (l ledger) latency(writes string) string {
	var medians []float64
	for _, found := range l.find("latency", writes+`;[^;]*;([\d.]+)`) {
		if median, err := strconv.ParseFloat(found[0], 64); err == nil && median > 0 {
			medians = append(medians, median)
		}
	}
	if len(medians) == 0 {
		return notMeasured
	}
	bounds := []string{fmt.Sprintf("%.1f", slices.Min(medians)), fmt.Sprintf("%.1f", slices.Max(medians))}
	return l.link("latency", strings.Join(slices.Compact(bounds), " to ")+" ms")
}
