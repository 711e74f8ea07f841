package nemesis

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/pangea-db/pangea/chaos"
	"github.com/pangea-db/pangea/chaos/links"
	"github.com/pangea-db/pangea/chaos/script"
	"github.com/pangea-db/pangea/gen/audit"
	"github.com/pangea-db/pangea/lab/experiment"
	"github.com/pangea-db/pangea/local/stack"
)

// runResult holds the statistics of running one fault plan, and the guarantee that was violated, if any.
type runResult struct {
	violatedGuarantee  string // the violated guarantee; "" if there is none
	violationDetail    string // the observations that show the violation
	artifactDir        string // the directory with the history and logs, kept only after a violation
	operations         int
	erasedPersons      int // the number of persons erased without a trace
	sales              salesTotals
	feedStats          feedStats
	inconclusiveChecks int            // the number of handles (unique names) whose linearizability check timed out
	faultCounts        map[string]int // the number of injected faults, by kind
	recoveryTime       time.Duration  // the time from the last fault until all regions had converged
	duration           time.Duration
}

func (o *runResult) String() string {
	if o.violatedGuarantee != "" {
		return fmt.Sprintf("BROKEN: %s: %s\n  all of it is in %s", o.violatedGuarantee, o.violationDetail, o.artifactDir)
	}
	text := fmt.Sprintf("%.0f s, %d operations, converged after %.1f s", o.duration.Seconds(), o.operations, o.recoveryTime.Seconds())
	if o.sales.UnitsSold > 0 {
		text += ", " + o.sales.String()
	}
	if o.feedStats.changes > 0 {
		text += ", " + o.feedStats.String()
	}
	if o.erasedPersons > 0 {
		text += fmt.Sprintf(", %d people erased", o.erasedPersons)
	}
	if o.inconclusiveChecks > 0 {
		text += fmt.Sprintf("; %d handles are inconclusive", o.inconclusiveChecks)
	}
	return text
}

// recoveryTimeout is how long the regions may take to serve and converge after the last fault.
const recoveryTimeout = time.Minute

// runPlan runs plan p in a fresh world. After a violation, the history and logs remain in a folder called name.
func (h *faultSearch) runPlan(ctx context.Context, p faultPlan, name string) (*runResult, error) {
	o := &runResult{artifactDir: filepath.Join(h.dir, name)}
	if err := errors.Join(os.RemoveAll(o.artifactDir), os.MkdirAll(o.artifactDir, 0o755)); err != nil {
		return nil, fmt.Errorf("make the folder of a world: %w", err)
	}
	log, err := os.Create(filepath.Join(o.artifactDir, "played.log"))
	if err != nil {
		return nil, err
	}
	defer log.Close()
	fmt.Fprint(log, p)
	begun := time.Now()
	lab := experiment.Open(h.command, h.stack, log)
	err = lab.WithWorld(ctx, p.load.adaptTopology(*h.stack.Topology()), func(w *experiment.World) error {
		w.RegionsLosingDisks, w.ExtraExpirySkew, w.HistoryDir = p.regionsLosingDisks(), p.maxExpirySkew(), filepath.Join(o.artifactDir, "history")
		w.HasOtherWriters = p.load.erasures.personCount > 0 || p.load.pinnedKeysRegion != "" || p.load.finalOutageRegion != ""
		err := o.runAndCheck(ctx, w, p)
		if o.violatedGuarantee != "" {
			return o.saveArtifacts(h, p)
		}
		return err
	})
	o.duration = time.Since(begun)
	if err == nil && o.violatedGuarantee == "" || ctx.Err() != nil {
		err = errors.Join(err, os.RemoveAll(o.artifactDir))
	}
	return o, err
}

// runAndCheck injects the plan's faults under load and runs all checkers.
func (o *runResult) runAndCheck(ctx context.Context, w *experiment.World, p faultPlan) error {
	changes, faults := p.splitMembershipChanges()
	shop, closeShop, err := newStockWorkload(w, p, o.artifactDir)
	if err != nil {
		return err
	}
	defer closeShop()
	op, broken := newOperator(w.Processes.(*stack.Stack), shop), w.Chaos() // the type assertion holds because nemesis always starts its own local processes
	broken.Processes = op
	scenario, err := script.Parse(p.title, faults.String(), broken)
	if err != nil {
		return err
	}
	scenario.ContinueOnError = true
	m := &membershipChanger{world: w, steps: changes}
	loads, err := p.load.clientConfigs(w.Topology, w.RegionsLosingDisks, p.hasCommand("swap"))
	if err != nil {
		return err
	}
	result, err := o.runWithWatchers(ctx, w, p, func() (*experiment.HistoryCheckResult, error) {
		return w.RecordAndCheckHistory(ctx, loads[0], func(result experiment.HistoryRecording) error {
			return o.runWithErasures(ctx, w, p, func() error {
				return o.runWithBuyers(ctx, w, op, func() error {
					err := result.SendLoadsDuring(ctx, func(ctx context.Context) error { return o.injectFaults(ctx, m, op, scenario) }, loads...)
					return o.recordIfViolation(err)
				})
			})
		})
	})
	switch {
	case o.violatedGuarantee != "": // the remaining checks need a complete run
		return nil
	case err != nil:
		return err
	}
	if o.recordAudit(result); o.violatedGuarantee != "" {
		return nil
	}
	return o.recordIfViolation(awaitExpiredDeleted(ctx, w, p, scenario.EndedAt))
}

// injectFaults plays scenario s and waits until all regions serve and have converged.
func (o *runResult) injectFaults(ctx context.Context, m *membershipChanger, op *simulatedOperator, s *script.Scenario) error {
	w, end, l := m.world, m.start(ctx), op.stockWorkload.plan.load
	if l.pinnedKeysRegion != "" {
		go writePinnedKeys(ctx, op.stockWorkload.regions[l.pinnedKeysRegion]) // the goroutine stops when the client loads end, which cancels ctx
	}
	err := s.Play(ctx, w.Out(), 1)
	if len(m.steps) > 0 {
		if err = end(); err != nil {
			err = fmt.Errorf("%w: %w", script.ErrProcessNotRecovered, err)
		}
		s.EndedAt = time.Now()
	}
	o.faultCounts = countFaults(slices.Concat(s.Steps, m.attemptedSteps))
	switch {
	case ctx.Err() != nil:
		return ctx.Err()
	case op.violation != nil:
		return op.violation
	case errors.Is(err, script.ErrProcessNotRecovered):
		return o.recordViolation("a region serves again", err.Error())
	case err != nil:
		return err
	}
	settling, cancel := context.WithTimeout(ctx, recoveryTimeout)
	defer cancel()
	if _, err := w.AwaitReplication(settling); err != nil && ctx.Err() == nil {
		return o.recordViolation("all regions converge", err.Error())
	}
	if o.recoveryTime = time.Since(s.EndedAt); o.recoveryTime > recoveryTimeout {
		return o.recordViolation(fmt.Sprintf("all regions serve and converge within %v", recoveryTimeout), fmt.Sprintf("it took %.0f s", o.recoveryTime.Seconds()))
	}
	if err := checkGCDuringOutage(ctx, w, l); err != nil {
		return err
	}
	return chaos.Sleep(ctx, time.Second) // let the clients read the recovered state
}

// recordViolation records a violation of the named guarantee. It returns an error, which stops the load.
func (o *runResult) recordViolation(guarantee, detail string) error {
	o.violatedGuarantee, o.violationDetail = guarantee, detail
	return errors.New(guarantee)
}

// recordIfViolation records err if it reports a violated guarantee. It returns an error unless err is nil.
func (o *runResult) recordIfViolation(err error) error {
	if f, ok := errors.AsType[*audit.GuaranteeViolation](err); ok {
		return o.recordViolation(f.Promise, f.Detail)
	}
	return err
}

func (o *runResult) recordAudit(result *experiment.HistoryCheckResult) {
	o.operations, o.inconclusiveChecks = result.Operations, result.NumInconclusive()
	if result.StateDifference != "" {
		o.violatedGuarantee, o.violationDetail = "all regions hold the same", result.StateDifference
		return
	}
	for _, p := range result.Properties {
		if p.NumViolations > 0 {
			o.violatedGuarantee, o.violationDetail = p.Promise, p.FirstViolations[0].Text
			return
		}
	}
}

// saveArtifacts saves the plan and the world's logs before the world is deleted.
func (o *runResult) saveArtifacts(h *faultSearch, p faultPlan) error {
	logs := filepath.Join(h.command.String("root"), ".pangea", "bench", ".pangea", "log")
	if err := os.CopyFS(filepath.Join(o.artifactDir, "log"), os.DirFS(logs)); err != nil {
		return fmt.Errorf("keep the logs: %w", err)
	}
	return os.WriteFile(o.artifactDir+".txt", []byte(p.String()), 0o644)
}

// parsePlan parses the text of a fault plan, and checks that the regions it names exist in the local cluster s.
func parsePlan(name, text string, s *stack.Stack) (p faultPlan, err error) {
	lines := strings.Split(text, "\n")
	for i, line := range lines {
		change, is, err := parseMembershipChange(line, s.Topology().RegionNames())
		if err != nil {
			return p, fmt.Errorf("%s:%d: %w", name, i+1, err)
		}
		if is {
			p.steps, lines[i] = append(p.steps, change), ""
		}
	}
	nothing := len(p.steps) > 0 && !slices.ContainsFunc(lines, func(line string) bool { return strings.HasPrefix(line, "at ") })
	if nothing {
		lines = append(lines, p.steps[0].asNoOp().String())
	}
	scenario, err := script.Parse(name, strings.Join(lines, "\n"), &chaos.World{Topology: s.Topology(), Network: links.Open(s.Topology()), Processes: s})
	if err != nil {
		return p, err
	}
	p.title = scenario.Title
	if p.load, err = parseLoad(scenario.LoadGeneratorArgs); err != nil {
		return p, err
	}
	for _, line := range scenario.Steps {
		if !nothing {
			p.steps = append(p.steps, planStep{line.StartOffset, line.Command})
		}
	}
	p.sort()
	return p, nil
}
