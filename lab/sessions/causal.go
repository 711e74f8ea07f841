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

// Causal returns the experiment that checks causal consistency. A client reads write A and then writes B, which reaches
// a third region long before A does.
//
//	us ── A ─(near)─▶ eu: a client reads A, then writes B
//	 └─── A ─(far)──▶ ap ◀─(near)─ B ──┘     a client reads B, then A
//
// The reader reads A only after it has seen B. Nothing deletes A, so if A is missing then, it was also missing when B
// became visible. In the opposite order, A could arrive between the two reads.
func Causal() experiment.Experiment {
	return experiment.Experiment{
		Name:  "causal",
		Usage: "let an effect come before its cause, and read both, with the causal wait and without",
		Help:  causalHelp,
		Flags: []cli.Flag{
			&cli.IntFlag{Name: "pairs", Value: 2000, Usage: "how many, with the wait and without"},
			&cli.FloatFlag{Name: "rate", Value: 40, Usage: "pairs that begin in a second"},
		},
		ShortFlags:           map[string]string{"pairs": "200"},
		SupportsRunningWorld: true,
		Duration:             3 * time.Minute, ShortDuration: time.Minute,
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
	findings, err := experiment.Measure(ctx, l, worlds, measureCausality)
	if err != nil {
		return err
	}
	r := causalRecord(findings)
	r.Network = report.Network{RTT: latencyMatrix(l.BaseTopology()), Jitter: l.BaseTopology().Jitter}
	return l.SaveRecord(r)
}

// The region that writes A, the region that reads A and writes B, and the region in which both are read.
const causeRegion, effectRegion, observerRegion = "us", "eu", "ap"

// Round-trip times, chosen so that B reaches the observer long before A does.
const nearRTT, farRTT = 20 * time.Millisecond, 800 * time.Millisecond

// rtts returns the round-trip times between the three regions.
func rtts() map[[2]string]time.Duration {
	return map[[2]string]time.Duration{{causeRegion, effectRegion}: nearRTT, {effectRegion, observerRegion}: nearRTT, {causeRegion, observerRegion}: farRTT}
}

// latencyMatrix returns the round-trip times of world, overridden by rtts.
func latencyMatrix(world *topology.Topology) map[string]time.Duration {
	all := maps.Clone(world.RTT)
	for pair, rtt := range rtts() {
		delete(all, pair[1]+"-"+pair[0])
		all[pair[0]+"-"+pair[1]] = rtt
	}
	return all
}

// Finding holds the results of all pairs in one world, with the causal wait on or off.
type Finding struct {
	CausalWait     bool          `json:"wait"`
	Observations   []Observation `json:"pairs"`
	SelfTestPassed bool          `json:"planted"` // whether a deliberate inversion and resurrection were both detected
	Removed        int           `json:"removed"`
	Reordered      int           `json:"early"` // tag removals that the observer stored before the corresponding add
	Resurrected    int           `json:"resurrected"`
	Difference     string        `json:"difference"` // how the regions' final states differ; empty if they are equal
}

// measureCausality runs all pairs and tag removals. Nothing else may load the world or change its latencies meanwhile.
func measureCausality(ctx context.Context, w *experiment.World) (f *Finding, err error) {
	network := w.Chaos().Network
	defer func() { err = errors.Join(err, network.ResetLatency(context.WithoutCancel(ctx))) }()
	for pair, rtt := range rtts() {
		if err := network.SetLatency(ctx, pair[0], pair[1], rtt, min(w.Topology.Jitter, rtt)); err != nil {
			return nil, err
		}
	}
	p, n := regionClients{w.Regions[causeRegion], w.Regions[effectRegion], w.Regions[observerRegion]}, w.Int("pairs")
	f = &Finding{CausalWait: !w.Topology.Guards.CausalWaitOff()}
	f.Observations = runPaced(ctx, w, "pairs", n, func(i int) Observation { return p.runPair(ctx, pairAt(w.Seed(), i)) })
	f.SelfTestPassed = p.detectsInversion(ctx, pairAt(w.Seed(), n))
	removals := runPaced(ctx, w, "removals", max(1, n/10), func(i int) removal { return p.remove(ctx, removalAt(w.Seed(), i)) })
	if ctx.Err() != nil {
		return nil, ctx.Err()
	}
	if _, err := w.AwaitReplication(ctx); err != nil {
		return nil, err
	}
	if err := f.countResurrections(p, removals); err != nil {
		return nil, err
	}
	f.Difference = w.Difference(ctx)
	f.SelfTestPassed = f.SelfTestPassed && p.detectsResurrection(removals)
	return f, ctx.Err()
}

// runPaced starts do(0) to do(n-1) in goroutines at -rate, and returns the results of the calls that started before ctx
// was cancelled.
func runPaced[T any](ctx context.Context, w *experiment.World, what string, n int, do func(int) T) []T {
	bar := progress.Start(w.Out(), what, n)
	defer bar.End()
	all, begun := make([]T, n), 0
	var doing sync.WaitGroup
	gen.Pace(ctx, time.Now(), w.Float("rate"), uint64(n), func(i uint64, _ time.Time) {
		begun = int(i) + 1
		doing.Go(func() {
			all[i] = do(int(i))
			bar.Step()
		})
	})
	doing.Wait()
	return all[:begun]
}

// pair is a write a and a write b that causally depends on a.
type pair struct{ a, b item }

// pairAt returns pair i, which depends only on seed and i.
func pairAt(seed uint64, i int) pair {
	r, classes := rand.New(rand.NewPCG(seed, uint64(i))), workload.Mergeable()
	draw := func(which string) item {
		return item{classes[r.IntN(len(classes))], fmt.Sprintf("causal-%d-%d-%s", seed, i, which), 1}
	}
	return pair{draw("a"), draw("b")}
}

// Observation is what the observer region showed of one pair of writes, A and B.
type Observation struct {
	A, B     workload.Class
	Complete bool // every request succeeded, and B became visible
	Inverted bool // B was shown without A

	Behind time.Duration // time from the acknowledgement of B until the observer showed B
	Alone  time.Duration // how long B was visible without A, if Inverted
}

// regionClients holds a direct client for each of the three regions.
type regionClients struct{ cause, effect, observer *client.Client }

// runPair writes A, waits until the effect region shows A, writes B there, and observes both writes.
func (p regionClients) runPair(ctx context.Context, at pair) Observation {
	sight := Observation{A: at.a.class, B: at.b.class}
	if !at.a.put(p.cause) || !at.a.awaitVisible(ctx, p.effect) || !at.b.put(p.effect) {
		return sight
	}
	p.observe(ctx, at, &sight)
	if begun := time.Now(); sight.Inverted && at.a.awaitVisible(ctx, p.observer) {
		sight.Alone = time.Since(begun)
	}
	return sight
}

// observe waits until the observer region shows B, and then checks whether it shows A.
func (p regionClients) observe(ctx context.Context, at pair, sight *Observation) {
	acknowledgedAt := time.Now()
	if !at.b.awaitVisible(ctx, p.observer) {
		return
	}
	sight.Behind = time.Since(acknowledgedAt)
	there, err := at.a.visibleAt(p.observer)
	sight.Complete, sight.Inverted = err == nil, err == nil && !there
}

// detectsInversion is a self-test. It writes B without A, and reports whether observe detects the inversion.
func (p regionClients) detectsInversion(ctx context.Context, at pair) bool {
	var sight Observation
	if at.b.put(p.effect) {
		p.observe(ctx, at, &sight)
	}
	return sight.Inverted
}
