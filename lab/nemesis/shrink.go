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
func (h *faultSearch) shrink(ctx context.Context, p faultPlan, o *runResult) error {
	h.logf("  looking for a shorter plan that breaks it, for %v at most", h.command.Duration("shrink"))
	s := &shrinker{faultSearch: h, violatedGuarantee: o.violatedGuarantee, smallestFailingPlan: p}
	searching, cancel := context.WithTimeout(ctx, h.command.Duration("shrink"))
	defer cancel()
	s.shrinkSteps(searching)
	s.shrinkLoad(searching)
	file, err := h.savePlan(s.smallestFailingPlan, o)
	if err != nil {
		return err
	}
	if s.err != nil {
		h.logf("  stopped: %v", s.err)
	}
	h.logf("  %d of %d steps are left: play them again with `pangea nemesis %s`\n%s", len(s.smallestFailingPlan.steps), len(p.steps), file, s.smallestFailingPlan)
	trials := filepath.Join(h.dir, "smaller")
	return errors.Join(os.RemoveAll(trials), os.RemoveAll(trials+".txt"))
}

// shrinker holds the state of the search for the smallest fault plan that violates a given guarantee.
type shrinker struct {
	faultSearch         *faultSearch
	violatedGuarantee   string
	smallestFailingPlan faultPlan
	trials              int
	err                 error // the error that prevents further runs
}

// attemptsPerPlan is how many times a candidate plan is run before concluding that it does not reproduce the failure.
// One run is not enough, because most failures depend on timing.
const attemptsPerPlan = 2

// reproduces reports whether the plan p violates the same guarantee as the original plan. If so, p is kept as the
// smallest failing plan.
func (s *shrinker) reproduces(ctx context.Context, p faultPlan) bool {
	if len(p.steps) == 0 {
		return false // a plan without steps cannot be run
	}
	for range attemptsPerPlan {
		if ctx.Err() != nil || s.err != nil {
			return false
		}
		s.trials++
		o, err := s.faultSearch.runPlan(ctx, p, "smaller")
		switch {
		case ctx.Err() != nil:
			return false
		case err != nil:
			s.err = err
			return false
		case o.violatedGuarantee == s.violatedGuarantee:
			s.smallestFailingPlan = p
			s.faultSearch.logf("  trial %d: %d steps break it too", s.trials, len(p.steps))
			return true
		}
	}
	return false
}

// shrinkSteps removes the steps that the failure does not need.
func (s *shrinker) shrinkSteps(ctx context.Context) {
	p := s.smallestFailingPlan
	shrink.MinimizeSteps(p.steps, func(steps []planStep) bool {
		p.steps = steps
		return s.reproduces(ctx, p)
	})
}

// shrinkLoad tries to reproduce the failure with only one data class in the load, and at lower request rates.
func (s *shrinker) shrinkLoad(ctx context.Context) {
	for _, class := range workload.Classes() {
		p := s.smallestFailingPlan
		if p.load.classMix = class.String() + "=1"; s.reproduces(ctx, p) {
			break
		}
	}
	for s.smallestFailingPlan.load.rate > 1 {
		p := s.smallestFailingPlan
		if p.load.rate /= 3; !s.reproduces(ctx, p) {
			return
		}
	}
}

// savePlan writes the plan p to a text file next to the directory with the failed run's logs, and returns the file's
// path.
func (h *faultSearch) savePlan(p faultPlan, o *runResult) (file string, err error) {
	p.title += ": " + o.violatedGuarantee
	file = o.artifactDir + ".txt"
	return file, os.WriteFile(file, []byte(p.String()), 0o644)
}
