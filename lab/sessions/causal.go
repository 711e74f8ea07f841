package sessions

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/gen"
	"github.com/pangea-db/pangea/gen/client"
	"github.com/pangea-db/pangea/gen/workload"
	"github.com/pangea-db/pangea/internal/progress"
	"github.com/pangea-db/pangea/lab/experiment"
	"github.com/pangea-db/pangea/lab/report"
	"github.com/pangea-db/pangea/region/topology"
)

const causalHelp = `Starts a fresh stack below .pangea/bench (yours must be down; its data stays) in which ap is
near eu and far from us. us writes A; a client in eu reads A and writes B; a client in ap
reads B and then A. It exits with 1 if anyone is shown B without A, or if nobody is once the
causal wait is switched off, with the same pairs: then the reads prove nothing. With
-running only the first is done, and the distances are restored afterwards.

For example: pangea exp causal, or pangea exp causal -short`

// CausalityExperiment returns the experiment that checks causal consistency. A client reads write A and then writes B, which reaches
// a third region long before A does.
//
//	us ── A ─(near)─▶ eu: a client reads A, then writes B
//	 └─── A ─(far)──▶ ap ◀─(near)─ B ──┘     a client reads B, then A
//
// The reader reads A only after it has seen B. Nothing deletes A, so if A is missing then, it was also missing when B
// became visible. In the opposite order, A could arrive between the two reads.
func CausalityExperiment() experiment.Experiment {
	return experiment.Experiment{
		Name:  "causal",
		Usage: "let an effect come before its cause, and read both, with the causal wait and without",
		Help:  causalHelp,
		Flags: []cli.Flag{
			&cli.IntFlag{Name: "pairs", Value: 2000, Usage: "how many, with the wait and without"},
			&cli.FloatFlag{Name: "rate", Value: 40, Usage: "pairs that begin in a second"},
		},
		ShortRunFlags:        map[string]string{"pairs": "200"},
		SupportsRunningWorld: true,
		EstimatedDuration:    3 * time.Minute, EstimatedShortDuration: time.Minute,
		Run: runCausal,
	}
}

func runCausal(ctx context.Context, l *experiment.Lab) error {
	if l.Int("pairs") < 1 || !(l.Float("rate") > 0) {
		return errors.New("pairs and rate: want at least 1 pair, and more than 0 in a second")
	}
	var worlds []*topology.Topology
	for _, wait := range []bool{true, false} {
		w := *l.BaseTopology()
		if w.Guards.CausalWaitOff() == wait {
			w.Guards.CausalWait = &wait
		}
		worlds = append(worlds, &w)
	}
	findings, err := experiment.MeasureEachTopology(ctx, l, worlds, measureCausality)
	if err != nil {
		return err
	}
	r := buildCausalityReport(findings)
	r.Network = report.Network{RTT: latencyMatrix(l.BaseTopology()), Jitter: l.BaseTopology().Jitter}
	return l.SaveRecord(r)
}

// The regions that make the first write, make the write that depends on it, and read both.
const firstWriteRegion, dependentWriteRegion, observerRegion = "us", "eu", "ap"

// Round-trip times, chosen so that a dependent write reaches the observer region long before the write that it depends
// on.
const nearRTT, farRTT = 20 * time.Millisecond, 800 * time.Millisecond

// rttByRegionPair returns the round-trip times between the three regions.
func rttByRegionPair() map[[2]string]time.Duration {
	return map[[2]string]time.Duration{{firstWriteRegion, dependentWriteRegion}: nearRTT, {dependentWriteRegion, observerRegion}: nearRTT, {firstWriteRegion, observerRegion}: farRTT}
}

// latencyMatrix returns the topology's round-trip times, with this experiment's values for the three regions that it
// uses.
func latencyMatrix(world *topology.Topology) map[string]time.Duration {
	all := maps.Clone(world.RTT)
	for pair, rtt := range rttByRegionPair() {
		delete(all, pair[1]+"-"+pair[0])
		all[pair[0]+"-"+pair[1]] = rtt
	}
	return all
}

// CausalityResults holds the results of one run of the causality experiment. CausalWaitEnabled says whether regions delayed each
// write until they had applied its dependencies.
type CausalityResults struct {
	CausalWaitEnabled bool          `json:"wait"`
	Observations      []Observation `json:"pairs"`
	SelfTestPassed    bool          `json:"planted"` // whether the checks detected deliberately injected violations
	TagsRemoved       int           `json:"removed"`
	RemovalsBeforeAdd int           `json:"early"` // tag removals that the observer stored before the corresponding add
	TagsResurrected   int           `json:"resurrected"`
	StateDifference   string        `json:"difference"` // how the regions' final states differ; empty if they are equal
}

// measureCausality sends pairs of causally dependent writes, and checks the order in which a third region shows them.
// It also checks that removed tags stay removed. Nothing else may load the cluster or change its latencies meanwhile.
func measureCausality(ctx context.Context, w *experiment.World) (f *CausalityResults, err error) {
	network := w.Chaos().Network
	defer func() { err = errors.Join(err, network.ResetLatency(context.WithoutCancel(ctx))) }()
	for pair, rtt := range rttByRegionPair() {
		if err := network.SetLatency(ctx, pair[0], pair[1], rtt, min(w.Topology.Jitter, rtt)); err != nil {
			return nil, err
		}
	}
	p, n := regionClients{w.Regions[firstWriteRegion], w.Regions[dependentWriteRegion], w.Regions[observerRegion]}, w.Int("pairs")
	f = &CausalityResults{CausalWaitEnabled: !w.Topology.Guards.CausalWaitOff()}
	f.Observations = runPaced(ctx, w, "pairs", n, func(i int) Observation { return p.writeAndObservePair(ctx, generatePair(w.Seed(), i)) })
	f.SelfTestPassed = p.detectsInjectedViolation(ctx, generatePair(w.Seed(), n))
	removals := runPaced(ctx, w, "removals", max(1, n/10), func(i int) tagRemoval { return p.addThenRemoveTag(ctx, newTagAddition(w.Seed(), i)) })
	if ctx.Err() != nil {
		return nil, ctx.Err()
	}
	if _, err := w.AwaitReplication(ctx); err != nil {
		return nil, err
	}
	if err := f.countResurrections(p, removals); err != nil {
		return nil, err
	}
	f.StateDifference = w.StateDifference(ctx)
	f.SelfTestPassed = f.SelfTestPassed && p.detectsReaddedTag(removals)
	return f, ctx.Err()
}

// runPaced starts do(0) to do(n-1) in goroutines at -rate, and returns the results of the calls that started before ctx
// was cancelled.
func runPaced[T any](ctx context.Context, w *experiment.World, label string, n int, do func(int) T) []T {
	bar := progress.Start(w.Out(), label, n)
	defer bar.End()
	all := make([]T, n)
	var doing sync.WaitGroup
	begun := gen.SendAtRate(ctx, time.Now(), w.Float("rate"), uint64(n), func(i uint64, _ time.Time) {
		doing.Go(func() {
			all[i] = do(int(i))
			bar.Step()
		})
	})
	doing.Wait()
	return all[:begun]
}

// causalPair is two writes, of which the second causally depends on the first.
type causalPair struct{ a, b numberedWrite }

// generatePair returns the i-th pair of dependent writes. Their data classes are random, but determined by seed and i.
func generatePair(seed uint64, i int) causalPair {
	r, classes := rand.New(rand.NewPCG(seed, uint64(i))), workload.MergeableClasses()
	draw := func(which string) numberedWrite {
		return numberedWrite{classes[r.IntN(len(classes))], fmt.Sprintf("causal-%d-%d-%s", seed, i, which), 1}
	}
	return causalPair{draw("a"), draw("b")}
}

// Observation records the order in which a third region, the observer, showed a write A and a write B that depends on
// A.
type Observation struct {
	A, B     workload.DataClass
	Complete bool // whether every request succeeded and the dependent write B became visible
	Inverted bool // whether the dependent write B was visible before its cause A

	Behind time.Duration // time from the acknowledgement of the dependent write B until the observer region showed it
	Alone  time.Duration // how long the dependent write B was visible without its cause A; set only if Inverted
}

// regionClients holds a direct client for each of the three regions.
type regionClients struct{ cause, effect, observer *client.Client }

// writeAndObservePair makes a write in one region. Once a second region shows it, the dependent write is made there.
// The result is the order in which a third region shows the two.
func (p regionClients) writeAndObservePair(ctx context.Context, at causalPair) Observation {
	sight := Observation{A: at.a.class, B: at.b.class}
	if !at.a.send(p.cause) || !at.a.awaitVisible(ctx, p.effect) || !at.b.send(p.effect) {
		return sight
	}
	p.observeOrder(ctx, at, &sight)
	if begun := time.Now(); sight.Inverted && at.a.awaitVisible(ctx, p.observer) {
		sight.Alone = time.Since(begun)
	}
	return sight
}

// observeOrder waits until the observer region shows the pair's dependent write, and then checks whether it also shows the
// cause.
func (p regionClients) observeOrder(ctx context.Context, at causalPair, observation *Observation) {
	acknowledgedAt := time.Now()
	if !at.b.awaitVisible(ctx, p.observer) {
		return
	}
	observation.Behind = time.Since(acknowledgedAt)
	there, err := at.a.visibleAt(p.observer)
	observation.Complete, observation.Inverted = err == nil, err == nil && !there
}

// detectsInjectedViolation is a self-test. It makes the pair's dependent write without its cause, and reports whether
// observeOrder detects the violation.
func (p regionClients) detectsInjectedViolation(ctx context.Context, at causalPair) bool {
	var sight Observation
	if at.b.send(p.effect) {
		p.observeOrder(ctx, at, &sight)
	}
	return sight.Inverted
}
