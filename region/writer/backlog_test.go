package writer_test

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/writer"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// Entries that wait in the inbox, as memory has no room for them, are applied while clients write, and after a write that
// changes nothing.
func TestInbox_IsReadBesideLocalWrites(t *testing.T) {
	for name, write := range map[string]region.Write{
		"that count": incr("a"), "without effect": {Op: region.RemoveTag, Key: "none", Member: "none"},
	} {
		t.Run("writes "+name, func(t *testing.T) {
			t.Parallel()
			r := newRig(t, func(c *writer.Config) { c.MaxUnappliedBytesPerLog = 1 })
			eu, ap := newRemote("eu"), newRemote("ap")
			first := ap.entry(nil)
			for range 20 {
				eu.entry(crdt.Vector{ap.origin: 1})
			}
			deliver(t, r.writer, eu.log...)
			ctx, stop := context.WithCancel(t.Context())
			var clients sync.WaitGroup
			defer clients.Wait()
			defer stop()
			for range 16 {
				clients.Go(func() {
					for ctx.Err() == nil {
						_, _ = r.writer.Do(ctx, write)
					}
				})
			}
			deliver(t, r.writer, first)
			regiontest.Eventually(t, 10*time.Second, func() string {
				if got := r.tracker.Vector()[eu.origin]; got != 20 {
					return fmt.Sprintf("%d of 20 entries applied", got)
				}
				return ""
			})
		})
	}
}
