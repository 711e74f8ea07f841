package bench

import (
	"fmt"
	"os"
	"syscall"
	"testing"
	"time"
)

// Meter measures the CPU time that this process and a Postgres backend use in the timed parts of a benchmark. On a
// shared machine, that is more reliable than elapsed time.
type Meter struct {
	b             *testing.B
	pid           int           // the process ID of the Postgres backend, or 0 if none is measured
	own, database time.Duration // the CPU time of this process and of the backend in the timed parts
}

// NewMeter starts the timed part of a benchmark. The parameter backend is the process ID of a Postgres backend, or 0.
func NewMeter(b *testing.B, backend int) *Meter {
	m := &Meter{b: b, pid: backend}
	b.ResetTimer()
	m.add(-1)
	return m
}

// Pause stops measuring CPU time, and stops the benchmark's timer, until Resume is called.
func (m *Meter) Pause() {
	m.b.StopTimer()
	m.add(1)
}

func (m *Meter) Resume() {
	m.add(-1)
	m.b.StartTimer()
}

// Report stops the meter and reports the throughput and the CPU time per unit, given n units per iteration.
func (m *Meter) Report(n int, unit string) {
	m.add(1)
	units := float64(n * m.b.N)
	m.b.ReportMetric(units/m.b.Elapsed().Seconds(), unit+"s/s")
	m.b.ReportMetric(float64(m.own.Nanoseconds())/1e3/units, "cpu-µs/"+unit)
	if m.database > 0 {
		m.b.ReportMetric(float64(m.database.Nanoseconds())/1e3/units, "pg-µs/"+unit)
	}
}

// add adds the CPU time used so far, multiplied by sign (1 or -1), to the totals.
func (m *Meter) add(sign time.Duration) {
	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		m.b.Fatal(err)
	}
	m.own += sign * time.Duration(u.Utime.Nano()+u.Stime.Nano())
	// Only Linux provides the backend's CPU time, in nanoseconds. Other systems omit the figure.
	if text, err := os.ReadFile(fmt.Sprintf("/proc/%d/schedstat", m.pid)); err == nil {
		var spent time.Duration
		_, _ = fmt.Sscan(string(text), (*int64)(&spent))
		m.database += sign * spent
	}
}
