package measure

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/jedib0t/go-pretty/v6/table"
	"github.com/jedib0t/go-pretty/v6/text"
)

// Print writes the report in human-readable form.
func (r *Report) Print(out io.Writer) {
	fmt.Fprintln(out, r.latencyTable())
	fmt.Fprintln(out, "Latency in ms, of the ok ones, from when each was due. Unavailable: 503 or no connection, no effect.")
	fmt.Fprintln(out, "Unknown: 504, cut or timed out after it was sent, so it may have taken effect.")
	fmt.Fprintln(out)
	verdict := "held"
	if !r.WasRateSustained() {
		verdict = "NOT held"
	}
	fmt.Fprintf(out, "rate: offered %.1f/s, sent %.1f/s, ok %.1f/s for %v, %d in flight at the end: %s\n", r.OfferedRate,
		float64(r.Total.Count)/max(r.Elapsed, time.Nanosecond).Seconds(), r.Total.SuccessesPerSecond,
		r.Elapsed.Round(10*time.Millisecond), r.Pacing.InFlightAtEnd, verdict)
	r.printPacing(out)
	for _, p := range r.Targets {
		fmt.Fprintf(out, "near %s: longest gap %s s, from second %.1f; served by %s\n",
			p.Name, formatSeconds(p.LongestOutage.Length), p.LongestOutage.StartOffset.Seconds(), p.formatServedBy())
	}
}

func (r *Report) latencyTable() string {
	header := table.Row{"class", "count", "ok/s", "ok", "refused", "unavailable", "unknown", "p50", "p95", "p99", "p99.9", "max"}
	t := NewTable(header...)
	for _, row := range r.Rows {
		t.AppendRow(row.tableCells())
	}
	if r.Writes.Count > 0 && r.Reads.Count > 0 {
		t.AppendFooter(r.Writes.tableCells())
		t.AppendFooter(r.Reads.tableCells())
	}
	t.AppendFooter(r.Total.tableCells())
	var right []table.ColumnConfig
	for column := 2; column <= len(header); column++ {
		right = append(right, table.ColumnConfig{
			Number: column, Align: text.AlignRight, AlignHeader: text.AlignRight, AlignFooter: text.AlignRight,
		})
	}
	t.SetColumnConfigs(right)
	return t.Render()
}

func (r LatencyRow) tableCells() table.Row {
	cells := table.Row{r.Name, r.Count, fmt.Sprintf("%.1f", r.SuccessesPerSecond), r.SuccessCount, r.RefusedCount, r.UnavailableCount, r.UnknownOutcomeCount}
	for _, latency := range []time.Duration{r.P50, r.P95, r.P99, r.P999, r.Max} {
		if r.SuccessCount == 0 {
			cells = append(cells, "-")
			continue
		}
		cells = append(cells, formatMillis(latency))
	}
	return cells
}

func (r *Report) printPacing(out io.Writer) {
	p := r.Pacing
	fmt.Fprintf(out, "generator: sent late by p99 %s ms, max %s ms\n", formatMillis(p.SendDelayP99), formatMillis(p.SendDelayMax))
	if p.OpsDelayedBySaturation > 0 {
		fmt.Fprintf(out, "GENERATOR SATURATED: %d operations were held back, %s s in all, because too many were in flight\n",
			p.OpsDelayedBySaturation, formatSeconds(p.SenderWaitTime))
	} else if r.GeneratorSaturated() {
		fmt.Fprintln(out, "GENERATOR SATURATED: it had too little CPU to send on time, so these numbers are partly its own")
	}
}

func (p TargetStats) formatServedBy() string {
	if len(p.ResponsesByRegion) == 0 {
		return "nobody"
	}
	var parts []string
	for _, region := range slices.Sorted(maps.Keys(p.ResponsesByRegion)) {
		parts = append(parts, fmt.Sprintf("%s %d", region, p.ResponsesByRegion[region]))
	}
	return strings.Join(parts, ", ")
}

func formatMillis(d time.Duration) string { return fmt.Sprintf("%.1f", d.Seconds()*1000) }

func formatSeconds(d time.Duration) string { return fmt.Sprintf("%.2f", d.Seconds()) }

// NewTable returns a table in the style of all reports. Its header and footer are not converted to upper case.
func NewTable(header ...any) table.Writer {
	t := table.NewWriter()
	t.SetStyle(table.StyleLight)
	t.Style().Format.Header = text.FormatDefault
	t.Style().Format.Footer = text.FormatDefault
	t.AppendHeader(header)
	return t
}
