package nemesis

import (
	"context"
	"errors"
	"os"
	"path/filepath"

	"github.com/pangea-db/pangea/gen/workload"
	"github.com/pangea-db/pangea/internal/shrink"
)

// shrink searches for a shorter fault plan that violates the same guarantee as the plan p, and saves it to a file.
func (h *faultSearch) shrink(ctx context.Context, p plan, o *outcome) error {
	h.logf("  looking for a shorter plan that breaks it, for %v at most", h.command.Duration("shrink"))
	s := &shrinker{faultSearch: h, broken: o.brokenPromise, best: p}
	searching, cancel := context.WithTimeout(ctx, h.command.Duration("shrink"))
	defer cancel()
	s.shrinkSteps(searching)
	s.shrinkLoad(searching)
	file, err := h.savePlan(s.best, o)
	if err != nil {
		return err
	}
	if s.err != nil {
		h.logf("  stopped: %v", s.err)
	}
	h.logf("  %d of %d steps are left: play them again with `pangea nemesis %s`\n%s", len(s.best.steps), len(p.steps), file, s.best)
	trials := filepath.Join(h.dir, "smaller")
	return errors.Join(os.RemoveAll(trials), os.RemoveAll(trials+".txt"))
}

// shrinker holds the state of the search for the smallest fault plan that violates a given guarantee.
type shrinker struct {
	faultSearch *faultSearch
	broken      string
	best        plan
	trials      int
	err         error // the error that prevents further runs
}

// attemptsPerPlan is how many times a candidate plan is run before concluding that it does not reproduce the failure.
// One run is not enough, because most failures depend on timing.
const attemptsPerPlan = 2

// reproduces reports whether the plan p violates the same guarantee as the original plan. If so, p is kept as the
// smallest failing plan.
func (s *shrinker) reproduces(ctx context.Context, p plan) bool {
	if len(p.steps) == 0 {
		return false // a plan without steps cannot be run
	}
	for range attemptsPerPlan {
		if ctx.Err() != nil || s.err != nil {
			return false
		}
		s.trials++
		o, err := s.faultSearch.play(ctx, p, "smaller")
		switch {
		case ctx.Err() != nil:
			return false
		case err != nil:
			s.err = err
			return false
		case o.brokenPromise == s.broken:
			s.best = p
			s.faultSearch.logf("  trial %d: %d steps break it too", s.trials, len(p.steps))
			return true
		}
	}
	return false
}

// shrinkSteps removes the steps that the failure does not need.
func (s *shrinker) shrinkSteps(ctx context.Context) {
	p := s.best
	shrink.MinimizeSteps(p.steps, func(steps []step) bool {
		p.steps = steps
		return s.reproduces(ctx, p)
	})
}

// shrinkLoad tries to reproduce the failure with only one data class in the load, and at lower request rates.
func (s *shrinker) shrinkLoad(ctx context.Context) {
	for _, class := range workload.Classes() {
		p := s.best
		if p.load.mix = class.String() + "=1"; s.reproduces(ctx, p) {
			break
		}
	}
	for s.best.load.rate > 1 {
		p := s.best
		if p.load.rate /= 3; !s.reproduces(ctx, p) {
			return
		}
	}
}

// savePlan writes the plan p to a text file next to the directory with the failed run's logs, and returns the file's
// path.
func (h *faultSearch) savePlan(p plan, o *outcome) (file string, err error) {
	p.title += ": " + o.brokenPromise
	file = o.folder + ".txt"
	return file, os.WriteFile(file, []byte(p.String()), 0o644)
}
