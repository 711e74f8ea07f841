//go:build patroni && linux

package patroni

import (
	"context"
	"fmt"
	"io"
	"sync"
	"testing"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/gen"
	"github.com/pangea-db/pangea/gen/audit"
	"github.com/pangea-db/pangea/gen/history"
	"github.com/pangea-db/pangea/gen/workload"
	"github.com/pangea-db/pangea/internal/request"
)

const (
	historyDir   = "logs/history"
	initialUnits = 1_000_000
)

// load is all clients of a world. A recorded load has neither pinned keys nor stock, so probes write those.
type load struct {
	*world
	stopRecording    func() error
	pinned, unpinned *probe
	sales            map[string]*probe                  // by the key of the stock
	pinnedWrites     map[record][]workload.WritePayload // owned by the probe until it stops
}

type record struct {
	class workload.DataClass
	key   string
}

func startLoad(t *testing.T, w *world) *load {
	l := &load{world: w, sales: map[string]*probe{}, pinnedWrites: map[record][]workload.WritePayload{}}
	l.startRecording(t)
	router, region := gen.RouterEndpoints(w.topology)[eu], gen.RegionEndpoints(w.topology)[eu]
	l.pinned = startProbe(t, "pinned writes", router, l.pinnedWriteAt)
	l.unpinned = startProbe(t, "unpinned writes", router, func(i int) request.Request {
		return request.PutProfile("probe", fmt.Append(nil, i))
	})
	l.pinned.awaitSuccess(t, time.Now())
	for _, key := range []string{"lamp", "pinned:lamp"} {
		_, err := w.regions[eu].Call(request.AddStock(key, initialUnits))
		must(t, err)
		l.sales[key] = startProbe(t, "sales of "+key, region, func(int) request.Request { return request.TakeStock(key, 1) })
	}
	return l
}

// startRecording sends one load to all routers, and one to eu itself. Only the second repeats writes of unknown
// outcome, because an idempotency key is known only to the region that made the write.
func (l *load) startRecording(t *testing.T) {
	mix, err := workload.ParseMix("counter=30,profile=15,tags=15,prefs=15,text=15,handle=10")
	must(t, err)
	routed := gen.Config{
		Workload: workload.Config{
			Seed: 1, KeysPerClass: 200, ZipfExponent: 1.1, Mix: mix, ReadPercent: 30, KeyPrefix: "load:",
			DeletablePercent: 10, ExpiringPercent: 10, AtomicBatchPercent: 10,
		},
		OpsPerSecond: 20, Duration: 24 * time.Hour, SendMinVersionVector: true,
		Targets: gen.RouterEndpoints(l.topology), Regions: gen.RegionEndpoints(l.topology),
	}
	direct := routed
	direct.Workload.Seed, direct.Targets, direct.Regions, direct.RetryWindow = 2, routed.Regions[eu:eu+1], nil, 30*time.Second

	recording, err := gen.StartRecording(historyDir, routed)
	must(t, err)
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	l.stopRecording = func() error { cancel(); running.Wait(); return recording.Close() }
	for _, config := range []gen.Config{routed, direct} {
		generator, err := gen.New(config)
		must(t, err)
		running.Go(func() { recording.Run(ctx, generator) })
	}
}

// pinnedWriteAt returns a write of each class in turn, and remembers it. The keys change, so that records stay small.
func (l *load) pinnedWriteAt(i int) request.Request {
	classes := workload.MergeableClasses()
	r := record{classes[i%len(classes)], fmt.Sprint("pinned:", i/50)}
	payload := workload.WritePayload{UniqueValue: fmt.Sprint("v", i), PrefsField: fmt.Sprint("f", i), Increment: int64(i + 1)}
	l.pinnedWrites[r] = append(l.pinnedWrites[r], payload)
	_, write := r.class.BuildWrite(r.key, payload)
	return write
}

// frozenUnits returns how many units of all stocks are frozen.
func (l *load) frozenUnits(t *testing.T) (units int64) {
	for key := range l.sales {
		units += l.read(t, "stock", key).Frozen
	}
	return units
}

func (l *load) read(t *testing.T, class, key string) (response request.Response) {
	t.Helper()
	eventually(t, func(context.Context) (err error) {
		response, err = l.regions[eu].Call(request.Read(class, key))
		return err
	})
	return response
}

// stopAndCheck ends the load, and checks that each acknowledged write has taken effect exactly once.
func (l *load) stopAndCheck(t *testing.T) {
	must(t, l.stopRecording())
	l.unpinned.stop()
	l.pinned.stop()
	for r, writes := range l.pinnedWrites {
		if got := l.read(t, r.class.String(), r.key); !r.class.MatchesWrites(got, writes...) {
			t.Errorf("%v %s is %s after the writes %v", r.class, r.key, got.Content(), writes)
		}
	}
	t.Logf("Checked %d pinned writes.", len(l.pinned.successes))
	for key, p := range l.sales {
		p.stop()
		if sold := initialUnits - l.read(t, "stock", key).Left; sold != int64(len(p.successes)) {
			t.Errorf("%s lacks %d units after %d sales of one", key, sold, len(p.successes))
		}
		t.Logf("Checked %d %s.", len(p.successes), p.name)
	}
	l.checkHistory(t)
	sh(t, "pangea verify")
}

func (l *load) checkHistory(t *testing.T) {
	recorded, err := history.Read(historyDir)
	must(t, err)
	state, err := audit.ReadFinalState(t.Context(), audit.Config{History: recorded, Regions: gen.RegionEndpoints(l.topology), ConvergenceTimeout: waitLimit})
	must(t, err)
	state.HasOtherWriters = true
	state.LogMayBeTruncated = func(crdt.Origin) bool { return false } // No event of this test may lose a write.
	report, err := audit.Check(recorded, state, io.Discard)
	must(t, err)
	report.Print(t.Output())
	must(t, report.Err())
}
