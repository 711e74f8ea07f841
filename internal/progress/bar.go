package progress

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"sync"
	"time"

	"github.com/schollz/progressbar/v3"
	"golang.org/x/term"
)

// plainOutputInterval is the minimum time between progress lines when the output is not a terminal.
const plainOutputInterval = 15 * time.Second

// Bar counts the steps of one operation. It is safe for concurrent use.
type Bar struct {
	out         io.Writer
	description string
	totalSteps  int
	bar         *progressbar.ProgressBar // nil unless out is a terminal

	mu             sync.Mutex
	completedSteps int
	lastPrinted    time.Time
}

// Start returns a progress bar for total steps. If out is nil, the bar prints nothing.
func Start(out io.Writer, description string, total int) *Bar {
	out = cmp.Or(out, io.Discard)
	b := &Bar{out: out, description: description, totalSteps: total, lastPrinted: time.Now()}
	if f, ok := out.(*os.File); ok && term.IsTerminal(int(f.Fd())) {
		b.bar = progressbar.NewOptions(total, progressbar.OptionSetWriter(out), progressbar.OptionSetDescription(description),
			progressbar.OptionClearOnFinish(), progressbar.OptionShowCount(), progressbar.OptionSetPredictTime(true),
			progressbar.OptionThrottle(100*time.Millisecond))
	}
	return b
}

func (b *Bar) Step() {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.bar != nil {
		_ = b.bar.Add(1)
		return
	}
	b.completedSteps++
	if time.Since(b.lastPrinted) >= plainOutputInterval {
		b.lastPrinted = time.Now()
		fmt.Fprintf(b.out, "%s: %d of %d\n", b.description, b.completedSteps, b.totalSteps)
	}
}

// Update sets the number of completed steps and the status text.
func (b *Bar) Update(done int, status string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.bar != nil {
		b.bar.Describe(status)
		_ = b.bar.Set(done)
	} else if time.Since(b.lastPrinted) >= plainOutputInterval {
		b.lastPrinted = time.Now()
		fmt.Fprintf(b.out, "%s: %d of %d, %s\n", b.description, done, b.totalSteps, status)
	}
}

// Printf prints a permanent line above the bar.
func (b *Bar) Printf(format string, args ...any) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.bar != nil {
		_ = b.bar.Clear()
	}
	b.lastPrinted = time.Now()
	fmt.Fprintf(b.out, format+"\n", args...)
}

// End removes the bar. It may be called more than once.
func (b *Bar) End() {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.bar != nil {
		_ = b.bar.Finish()
	}
}

// StartTimed starts a bar that advances once a second for the given duration, or until end is called.
func StartTimed(out io.Writer, description string, duration time.Duration) (end func()) {
	b := Start(out, description+", seconds", int(duration.Seconds()))
	stop := make(chan struct{})
	var moving sync.WaitGroup
	moving.Go(func() {
		tick := time.NewTicker(time.Second)
		defer tick.Stop()
		for range int(duration.Seconds()) {
			select {
			case <-stop:
				return
			case <-tick.C:
				b.Step()
			}
		}
	})
	return func() {
		close(stop)
		moving.Wait()
		b.End()
	}
}

// ServiceBar is a progress bar with one step for each service of a stack that is starting or stopping.
type ServiceBar struct {
	*Bar
	startStatus, doneStatus string
	startedAt               time.Time
}

// StartServiceBar returns a progress bar that advances each time a service reports doneStatus.
func StartServiceBar(out io.Writer, serviceCount int, startStatus, doneStatus string) *ServiceBar {
	return &ServiceBar{Bar: Start(out, "parts", serviceCount), startStatus: startStatus, doneStatus: doneStatus, startedAt: time.Now()}
}

func (p *ServiceBar) Report(part, note string) {
	if p.bar != nil {
		p.bar.Describe(fmt.Sprintf("%.60s", part+": "+note))
	} else if note != p.startStatus {
		p.Printf("%5.1fs  %-12s  %s", time.Since(p.startedAt).Seconds(), part, note)
	}
	if note == p.doneStatus {
		p.Step()
	}
}
