package experiment

import (
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"time"

	"github.com/pangea-db/pangea/lab/meter"
	"github.com/pangea-db/pangea/lab/report"
	"github.com/pangea-db/pangea/lab/trend"
)

// measureMachineSpeed measures what the name of a processor does not tell on a virtual machine. It writes to a
// temporary file in dir.
func measureMachineSpeed(dir string) (s report.MachineSpeed, err error) {
	s.ReferenceWork, _ = medianOf(101, func() (time.Duration, error) { return meter.TimeReferenceWork(), nil })
	if s.PipeRoundTrip, err = measurePipeRoundTrip(); err != nil {
		return s, err
	}
	s.Fdatasync, err = measureFdatasync(dir)
	return s, err
}

// measureFdatasync returns the median time to overwrite 8 KB in dir durably, as Postgres does with a page of its WAL.
// O_DSYNC has the effect of an fdatasync after each write, and is more portable.
func measureFdatasync(dir string) (time.Duration, error) {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return 0, err
	}
	f, err := os.OpenFile(filepath.Join(dir, "fdatasync"), os.O_CREATE|os.O_WRONLY|syscall.O_DSYNC, 0o600)
	if err != nil {
		return 0, err
	}
	defer os.Remove(f.Name())
	page := make([]byte, 8192)
	median, err := medianOf(101, func() (time.Duration, error) {
		page[0]++
		began := time.Now()
		_, err := f.WriteAt(page, 0)
		return time.Since(began), err
	})
	return median, errors.Join(err, f.Close())
}

// measurePipeRoundTrip returns the median time in which this process and another wake each other through pipes, as a
// region and its Postgres do through a socket for every statement.
func measurePipeRoundTrip() (time.Duration, error) {
	echo := exec.Command("cat")
	requests, err := echo.StdinPipe()
	if err != nil {
		return 0, err
	}
	responses, err := echo.StdoutPipe()
	if err != nil {
		return 0, err
	}
	if err := echo.Start(); err != nil {
		return 0, err
	}
	message := []byte{0}
	median, err := medianOf(2001, func() (time.Duration, error) {
		began := time.Now()
		_, err := requests.Write(message)
		if err == nil {
			_, err = io.ReadFull(responses, message)
		}
		return time.Since(began), err
	})
	return median, errors.Join(err, requests.Close(), echo.Wait())
}

// medianOf returns the median of count measurements, or the first error.
func medianOf(count int, measure func() (time.Duration, error)) (median time.Duration, err error) {
	took := make([]time.Duration, count)
	for i := 0; i < count && err == nil; i++ {
		took[i], err = measure()
	}
	return trend.MedianDuration(took), err
}
