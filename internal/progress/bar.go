package progress

import (
	"fmt"
	"io"
	"os"
	"sync"
	"time"

	"github.com/schollz/progressbar/v3"
	"golang.org/x/term"
)

// lineInterval is the minimum time between progress lines when the output is not a terminal.
const lineEvery = 15 * time.Second

// Bar counts the steps of one operation. It is safe for concurrent use.
type Bar struct {
	out   io.Writer
	what  string
	total int
	bar   *progressbar.ProgressBar // nil unless out is a terminal

	mu   sync.Mutex
	done int
	told time.Time
}

// Start returns a progress bar for total steps. If out is nil, the bar prints nothing.
func Start(out io.Writer, what string, total int) *Bar {
	if out == nil {
		out = io.Discard
	}
	b := &Bar{out: out, what: what, total: total, told: time.Now()}
	if f, ok := out.(*os.File); ok && term.IsTerminal(int(f.Fd())) {
		b.bar = progressbar.NewOptions(total, progressbar.OptionSetWriter(out), progressbar.OptionSetDescription(what),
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
	b.done++
	if time.Since(b.told) >= lineEvery {
		b.told = time.Now()
		fmt.Fprintf(b.out, "%s: %d of %d\n", b.what, b.done, b.total)
	}
}

// Update sets the number of completed steps and the status text.
func (b *Bar) Tell(done int, how string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.bar != nil {
		b.bar.Describe(how)
		_ = b.bar.Set(done)
	} else if time.Since(b.told) >= lineEvery {
		b.told = time.Now()
		fmt.Fprintf(b.out, "%s: %d of %d, %s\n", b.what, done, b.total, how)
	}
}

// Printf prints a permanent line above the bar.
func (b *Bar) Say(format string, args ...any) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.bar != nil {
		_ = b.bar.Clear()
	}
	b.told = time.Now()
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
func Seconds(out io.Writer, what string, long time.Duration) (end func()) {
	b := Start(out, what+", seconds", int(long.Seconds()))
	stop := make(chan struct{})
	var moving sync.WaitGroup
	moving.Go(func() {
		tick := time.NewTicker(time.Second)
		defer tick.Stop()
		for range int(long.Seconds()) {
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

// Parts is a progress bar with one step for each service of a stack that is starting or stopping.
type Parts struct {
	*Bar
	first, last string
	begun       time.Time
}

// StartParts returns a bar for the given number of services. Each service reports the note first when it begins, and
// the note last when it is done.
func StartParts(out io.Writer, parts int, first, last string) *Parts {
	return &Parts{Bar: Start(out, "parts", parts), first: first, last: last, begun: time.Now()}
}

func (p *Parts) Report(part, note string) {
	if p.bar != nil {
		p.bar.Describe(fmt.Sprintf("%.60s", part+": "+note))
	} else if note != p.first {
		p.Say("%5.1fs  %-12s  %s", time.Since(p.begun).Seconds(), part, note)
	}
	if note == p.last {
		p.Step()
	}
}
