package simulation

import (
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/valyala/fasthttp"
)

// Step is one line of a schedule, such as "at 2.5s partition us eu".
type Step struct {
	At    time.Duration
	Words []string
}

// String returns the step as a line of a schedule.
func (s Step) String() string { return fmt.Sprintf("at %s %s", s.At, strings.Join(s.Words, " ")) }

// FormatSchedule formats a schedule in the syntax that Parse reads.
func FormatSchedule(steps []Step) string {
	var b strings.Builder
	for _, s := range steps {
		fmt.Fprintln(&b, s)
	}
	return b.String()
}

// Parse reads a schedule. What follows a # is a comment.
func Parse(text string) (steps []Step, err error) {
	for n, line := range strings.Split(text, "\n") {
		line, _, _ = strings.Cut(line, "#")
		words := strings.Fields(line)
		if len(words) == 0 {
			continue
		}
		if len(words) < 3 || words[0] != "at" || commands()[words[2]] == nil {
			return nil, fmt.Errorf("line %d, %q, is no step", n+1, line)
		}
		at, err := time.ParseDuration(words[1])
		if err != nil {
			return nil, fmt.Errorf("line %d: %w", n+1, err)
		}
		steps = append(steps, Step{at, words[2:]})
	}
	return steps, nil
}

// Run runs a schedule and returns the number of checks of ETags, conditions and probes, and the first violation. The
// seed determines message delays.
func Run(t *testing.T, seed uint64, steps []Step, logger *slog.Logger) (checkCounts map[string]int, err error) {
	t.Helper()
	_ = new(fasthttp.Response).String() // start fasthttp's permanent Date goroutine outside the synctest bubble
	var w *World
	synctest.Test(t, func(*testing.T) {
		w = newWorld(seed, logger)
		for _, s := range steps {
			time.Sleep(s.At - time.Since(w.startedAt))
			w.logger.Info("now", "step", s)
			w.withLock(func() { w.runCommand(s.Words) })
		}
		time.Sleep(time.Second)
		err = w.runFinalChecks()
		w.close()
	})
	if err == nil {
		err = w.checkHistory()
	}
	return w.checkCounts, err
}

// close stops all processes and waits for their goroutines.
func (w *World) close() {
	w.withLock(func() {
		w.triggers = nil
		for _, m := range w.allMachines() {
			m.stop()
		}
	})
	w.recorder.pendingRequests.Wait()
	w.processes.Wait()
	time.Sleep(time.Minute) // let the longest remaining timers fire
}
