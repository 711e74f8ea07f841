package script

import (
	"context"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/schollz/progressbar/v3"
	"golang.org/x/term"

	"github.com/pangea-db/pangea/chaos"
)

const redrawInterval = 200 * time.Millisecond

// progressDisplay prints each finished step and, on a terminal, a countdown to the next step.
type progressDisplay struct {
	scenario      *Scenario
	playbackSpeed float64
	out           io.Writer
	startedAt     time.Time
	bar           *progressbar.ProgressBar // nil unless out is a terminal
}

func newProgressDisplay(out io.Writer, s *Scenario, speed float64) *progressDisplay {
	sh := &progressDisplay{scenario: s, playbackSpeed: speed, out: out, startedAt: time.Now()}
	if s.Title != "" {
		fmt.Fprintln(out, s.Title)
	}
	if f, ok := out.(*os.File); ok && term.IsTerminal(int(f.Fd())) {
		sh.bar = progressbar.NewOptions64(max(1, int64(sh.scaledStepStartOffset(len(s.Steps)-1))), progressbar.OptionSetWriter(out),
			progressbar.OptionClearOnFinish(), progressbar.OptionSetWidth(20), progressbar.OptionSetPredictTime(false),
			progressbar.OptionSetElapsedTime(false), progressbar.OptionShowDescriptionAtLineEnd())
	}
	return sh
}

// scaledStepStartOffset returns the time from the start of the scenario to step i, adjusted for the playback speed.
func (sh *progressDisplay) scaledStepStartOffset(i int) time.Duration {
	return time.Duration(float64(sh.scenario.Steps[i].StartOffset) / sh.playbackSpeed)
}

// waitForStep waits until step i is due.
func (sh *progressDisplay) waitForStep(ctx context.Context, i int) error {
	command, due := sh.scenario.Steps[i].Command, sh.startedAt.Add(sh.scaledStepStartOffset(i))
	if left := time.Until(due); sh.bar == nil && left > time.Second {
		fmt.Fprintf(sh.out, "%6.1fs  next in %.0fs: %s\n", time.Since(sh.startedAt).Seconds(), left.Seconds(), command)
	}
	for left := time.Until(due); left > 0; left = time.Until(due) {
		wait := left
		if sh.bar != nil {
			sh.bar.Describe(fmt.Sprintf("next in %.0fs: %s", left.Seconds(), command))
			_ = sh.bar.Set64(min(int64(time.Since(sh.startedAt)), sh.bar.GetMax64()-1)) // stay below the maximum, at which the bar would stop rendering
			wait = min(left, redrawInterval)
		}
		if err := chaos.Sleep(ctx, wait); err != nil {
			return err
		}
	}
	return ctx.Err()
}

// printStep prints the elapsed time and the effect of step i.
func (sh *progressDisplay) printStep(i int) {
	sh.clear()
	step := sh.scenario.Steps[i]
	fmt.Fprintf(sh.out, "%6.1fs  %s: %s\n", time.Since(sh.startedAt).Seconds(), step.Command, step.action.EffectDescription)
}

func (sh *progressDisplay) clear() {
	if sh.bar != nil {
		_ = sh.bar.Clear() // a failure is only cosmetic
	}
}
