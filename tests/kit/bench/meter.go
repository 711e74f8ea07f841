package bench

import (
	"fmt"
	"os"
	"syscall"
	"testing"
	"time"
)

// CPUMeter measures the CPU time that this process and a Postgres backend use in the timed parts of a benchmark. On a
// shared machine, that is more reliable than elapsed time.
type CPUMeter struct {
	b                       *testing.B
	postgresPID             int           // the process ID of the Postgres backend, or 0 if none is measured
	processCPU, postgresCPU time.Duration // the CPU time of this process and of the backend in the timed parts
}

// NewCPUMeter starts the timed part of a benchmark. If postgresPID is not 0, that process is measured too.
func NewCPUMeter(b *testing.B, postgresPID int) *CPUMeter {
	m := &CPUMeter{b: b, postgresPID: postgresPID}
	b.ResetTimer()
	m.addCPUTime(-1)
	return m
}

// Pause stops measuring CPU time, and stops the benchmark's timer, until Resume is called.
func (m *CPUMeter) Pause() {
	m.b.StopTimer()
	m.addCPUTime(1)
}

func (m *CPUMeter) Resume() {
	m.addCPUTime(-1)
	m.b.StartTimer()
}

// Report stops the meter and reports the throughput and the CPU time per unit, given n units per iteration.
func (m *CPUMeter) Report(n int, unit string) {
	m.addCPUTime(1)
	units := float64(n * m.b.N)
	m.b.ReportMetric(units/m.b.Elapsed().Seconds(), unit+"s/s")
	m.b.ReportMetric(float64(m.processCPU.Nanoseconds())/1e3/units, "cpu-µs/"+unit)
	if m.postgresCPU > 0 {
		m.b.ReportMetric(float64(m.postgresCPU.Nanoseconds())/1e3/units, "pg-µs/"+unit)
	}
}

// addCPUTime adds the CPU time used so far, multiplied by sign (1 or -1), to the totals.
func (m *CPUMeter) addCPUTime(sign time.Duration) {
	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		m.b.Fatal(err)
	}
	m.processCPU += sign * time.Duration(u.Utime.Nano()+u.Stime.Nano())
	// Only Linux provides the backend's CPU time, in nanoseconds. Other systems omit the figure.
	if text, err := os.ReadFile(fmt.Sprintf("/proc/%d/schedstat", m.postgresPID)); err == nil {
		var spent time.Duration
		_, _ = fmt.Sscan(string(text), (*int64)(&spent))
		m.postgresCPU += sign * spent
	}
}
