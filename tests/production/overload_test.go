//go:build production

package production

import (
	"os"
	"slices"
	"testing"
	"time"

	"github.com/pangea-db/pangea/lab/meter"
	"github.com/pangea-db/pangea/tests/kit/stacktest"
)

// Cold data keeps the capacity so low that a generator on the same machine can offer twice as much. The machine's
// speed drifts, so each round measures the capacity again. The first round also grows the heap of us, and is the
// slowest.
func TestTwiceTheCapacity(t *testing.T) {
	const clients, minShare = 256, 0.8
	w := startCold(t, buildWorkingTree(t))
	var shares []float64
	for range setting(t, "PANGEA_ROUNDS", 3) {
		capacity := w.logCores(t, func() result { return closedLoop(w.ctx, clients, 2*w.turn, w.write).allServed(t) })
		t.Logf("capacity %v", capacity)
		shares = append(shares, w.overload(t, 2*capacity.perSecond()).perSecond()/capacity.perSecond())
		w.regions["us"].Close() // Each overload has to open its connections.
		w.awaitReplication(t)
	}
	if t.Logf("shares of the capacity %.2f, target %.2f", shares, minShare); slices.Min(shares) < minShare {
		t.Error("the throughput of a round is below its target")
	}
	stacktest.CheckPeakMemory(t, "region-us", w.pid(t, "region-us"))
}

// overload offers writes at the given rate, and checks that us refuses the excess quickly.
func (w coldWorld) overload(t *testing.T, perSecond float64) result {
	const maxRefusalMillis = 1000
	var sinceDue result
	found := w.logCores(t, func() result {
		var sinceSent recorder // These latencies leave out the generator's own delay.
		begun := time.Now()
		sinceDue = openLoop(w.ctx, perSecond, 5*w.turn, func() error {
			sent, err := time.Now(), w.write()
			sinceSent.record(sent, err)
			return err
		})
		return sinceSent.resultSince(begun)
	})
	t.Logf("served   %v", found)
	t.Logf("refused  %v, or %.1f ms from when they were due", result{Served: found.Refused, Elapsed: found.Elapsed}, sinceDue.Refused.P99)
	if found.Failure != "" {
		t.Errorf("a write was neither served nor refused with Retry-After: %s", found.Failure)
	}
	if found.Refused.Count == 0 || found.Refused.P99 >= maxRefusalMillis {
		t.Errorf("%d writes were refused, want some, with a p99 below %d ms", found.Refused.Count, maxRefusalMillis)
	}
	return found
}

// logCores runs a load, and logs how many cores us, the load generator and the other processes keep busy meanwhile.
func (w *world) logCores(t *testing.T, load func() result) (found result) {
	t.Helper()
	pids, err := w.Pids()
	must(t, err)
	pids["generator"] = os.Getpid()
	times, err := meter.CPUByProcess(w.ctx, pids, func() error {
		found = load()
		return nil
	})
	must(t, err)
	var total time.Duration
	for _, cpu := range times {
		total += cpu
	}
	cores := func(cpu time.Duration) float64 { return cpu.Seconds() / found.Elapsed.Seconds() }
	t.Logf("busy cores: %.2f, of which us has %.2f, its Postgres %.2f and the generator %.2f",
		cores(total), cores(times["region-us"]), cores(times["postgres-us"]), cores(times["generator"]))
	return found
}
