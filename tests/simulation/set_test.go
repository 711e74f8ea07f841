package simulation

import (
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/pangea-db/pangea/internal/request"
)

// Around each step of a schedule of faults, all regions set one new counter and stock to 7, at once or shortly after
// each other. No difference may count twice.
func TestSimulation_SetsApplyOnce(t *testing.T) {
	t.Parallel()
	_ = new(fasthttp.Response).String() // as in Run
	written := 0
	for seed := range uint64(2) {
		synctest.Test(t, func(t *testing.T) {
			w, steps := newWorld(seed, slog.New(slog.DiscardHandler)), MixedFaultSchedule(seed)
			defer w.close()
			for i, s := range steps {
				time.Sleep(s.At - time.Since(w.startedAt))
				w.withLock(func() { w.runCommand(s.Words) })
				lines := fmt.Appendf(nil, `{"op":"counter.set","key":"set:%d","value":7}`+"\n"+`{"op":"stock.set","key":"set:%[1]d","value":7}`, i)
				for n, at := range strings.Split(steps[0].Words[2], ",") {
					w.recorder.pendingRequests.Go(func() {
						time.Sleep(time.Duration(i%3*n) * 100 * time.Millisecond)
						w.sendWithoutRecording(at, request.Batch(lines))
					})
				}
			}
			time.Sleep(time.Second)
			if err := w.runFinalChecks(); err != nil {
				t.Fatalf("with seed %d: %v", seed, err)
			}
			for _, class := range []string{"counter", "stock"} {
				var page struct{ Items []struct{ Value, Left int } }
				if err := w.getJSON(w.regions()[0], "/"+class+"?prefix=set:&limit=1000", &page); err != nil {
					t.Fatal(err)
				}
				for _, item := range page.Items {
					if written++; item.Value+item.Left != 7 {
						t.Fatalf("with seed %d a %s is %+v, want 7", seed, class, item)
					}
				}
			}
		})
	}
	if t.Logf("%d records were set", written); written == 0 {
		t.Error("no set has succeeded")
	}
}
