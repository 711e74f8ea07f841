package load

import (
	"fmt"
	"math"
	"strings"
	"time"

	"github.com/pangea-db/pangea/lab/meter"
	"github.com/pangea-db/pangea/lab/report"
	"github.com/pangea-db/pangea/lab/trend"
)

// Trial holds the measurements of one load.
type Trial struct {
	Load         Load              `json:"load"`
	Elapsed      time.Duration     `json:"took_ns"`                // duration of the load
	AchievedRate float64           `json:"achieved"`               // writes per second
	Writes       uint64            `json:"writes"`                 // acknowledged writes, including the latency probes
	Failed       uint64            `json:"failed"`                 // failed operations, including those of the probe
	Errors       map[string]uint64 `json:"errors,omitempty"`       // as in ResponseStats
	ProbeErrors  map[string]uint64 `json:"probe_errors,omitempty"` // by outcome and operation, as in "unanswered writes"
	P50          time.Duration     `json:"p50_ns,omitempty"`       // as in ResponseStats
	P99          time.Duration     `json:"p99_ns,omitempty"`

	// DrainTime is the time from the end of the load until replication finished, or -1 if the wait timed out.
	DrainTime time.Duration `json:"drain_ns"`

	Windows   []WindowStats  `json:"windows"`
	Links     []LinkStats    `json:"links"`
	Processes []ProcessUsage `json:"processes"`

	started time.Time
	meter   *meter.Meter
}

// WindowStats holds the throughput and client latencies of one interval of a trial. Latencies are in milliseconds.
type WindowStats struct {
	MidpointSeconds float64 `json:"at"` // midpoint of the window, in seconds from the start
	WritesPerSecond float64 `json:"writes_per_second"`
	WriteP50        float64 `json:"write_p50_ms"`
	WriteP99        float64 `json:"write_p99_ms"`
	ReadP50         float64 `json:"read_p50_ms"`
	ReadP99         float64 `json:"read_p99_ms"`
}

// LinkStats holds the replication lag from one region to another.
type LinkStats struct {
	Name          string             `json:"name"`     // for example "us → eu"
	OneWayDelay   time.Duration      `json:"delay_ns"` // configured one-way latency
	VisibilityLag meter.Distribution `json:"visible"`  // time from acknowledgement until the peer shows a write, in the last two thirds of the trial
	Lag           trend.Series       `json:"lag"`      // age in seconds of the oldest unapplied entry
}

// ProcessUsage holds the CPU and memory use of one process.
type ProcessUsage struct {
	Name     string       `json:"name"`
	CPUCores float64      `json:"cpu"`      // average cores used in the last two thirds of the trial
	RSS      trend.Series `json:"rss"`      // resident memory in bytes
	PeakRSS  float64      `json:"peak_rss"` // the highest sample, including those of the warm-up
}

// IsRegion reports whether the process is a region.
func (p ProcessUsage) IsRegion() bool { return strings.HasPrefix(p.Name, "region-") }

// MaxDrainTime is how soon after a sustainable load replication must finish.
const MaxDrainTime = 2 * time.Second

// DrainedInTime reports whether replication finished within MaxDrainTime after the load.
func (t *Trial) DrainedInTime() bool { return t.DrainTime >= 0 && t.DrainTime <= MaxDrainTime }

// maxUncertainRise is the rise of a link's lag over a trial that never counts as flat, however wide its confidence interval is.
const maxUncertainRise = time.Second

// HasFlatLag reports whether the lag of l does not rise, corrected for multiple comparisons (docs/decisions/014).
func (t *Trial) HasFlatLag(l LinkStats) bool {
	return l.Lag.Regression.FlatWithBonferroni(len(t.Links)) && l.Lag.Regression.TotalIncrease() < maxUncertainRise.Seconds()
}

// LinksWithRisingLag returns the names of the links whose lag is not flat.
func (t *Trial) LinksWithRisingLag() (names []string) {
	for _, l := range t.Links {
		if !t.HasFlatLag(l) {
			names = append(names, l.Name)
		}
	}
	return names
}

// Started returns when the load began.
func (t *Trial) Started() time.Time { return t.started }

// Rate returns the achieved writes per second.
func (t *Trial) Rate() float64 { return t.AchievedRate }

// WriteP99 returns the median of the windows' p99 write latencies, in milliseconds.
func (t *Trial) WriteP99() float64 {
	return trend.SummariseBy(t.Windows, func(w WindowStats) float64 { return w.WriteP99 }).Median
}

// ReadP99 returns the median of the windows' p99 read latencies, in milliseconds.
func (t *Trial) ReadP99() float64 {
	return trend.SummariseBy(t.Windows, func(w WindowStats) float64 { return w.ReadP99 }).Median
}

// WorstVisibilityLag returns the highest median visibility lag of any link, in milliseconds.
func (t *Trial) WorstVisibilityLag() float64 {
	return trend.SummariseBy(t.Links, func(l LinkStats) float64 { return ms(l.VisibilityLag.P50) }).Max
}

// DrainSeconds returns DrainTime in seconds, or NaN if replication did not finish.
func (t *Trial) DrainSeconds() float64 {
	if t.DrainTime < 0 {
		return math.NaN()
	}
	return t.DrainTime.Seconds()
}

// FormatDrainTime formats DrainTime for a table or message.
func (t *Trial) FormatDrainTime() string {
	if t.DrainTime < 0 {
		return "never"
	}
	return report.Seconds(t.DrainTime) + " s"
}

// String returns a one-line summary of the trial.
func (t *Trial) String() string {
	return fmt.Sprintf("%s: %.0f writes/s achieved, write p99 %.1f ms, visible everywhere after %.0f ms, all regions have all after: %s",
		t.Load.DescribeRate(), t.AchievedRate, t.WriteP99(), t.WorstVisibilityLag(), t.FormatDrainTime())
}

func ms(d time.Duration) float64 { return 1000 * d.Seconds() }

// AssertAllAcknowledged adds the acknowledged writes of trials to the total in the result record r, and asserts that no
// write failed.
func AssertAllAcknowledged(r *report.Record, trials ...*Trial) {
	failed := uint64(0)
	for _, t := range trials {
		r.AcknowledgedWrites += t.Writes
		failed += t.Failed
	}
	AssertNoFailures(r, failed)
}

// AssertNoFailures asserts in the result record r that every write was acknowledged. The caller must set
// r.AcknowledgedWrites first.
func AssertNoFailures(r *report.Record, failed uint64) {
	r.Assert(failed == 0 && r.AcknowledgedWrites > 0, "every write is acknowledged", "%d of %d were not", failed, r.AcknowledgedWrites+failed)
}

// MinAchievedFraction is the fraction of the offered rate that must be acknowledged.
const MinAchievedFraction = 0.98

// AssertRateAchieved asserts that the offered write rate was achieved. rateFormat is a printf format for the result.
func AssertRateAchieved(r *report.Record, offered, achieved float64, textSuffix, rateFormat string) {
	r.AssertSpeed(achieved >= MinAchievedFraction*offered, fmt.Sprintf("%.0f %% of %.0f writes/s are acknowledged%s", 100*MinAchievedFraction, offered, textSuffix), rateFormat, achieved)
}
