package node_test

import (
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/node"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
	"github.com/pangea-db/pangea/tests/kit/tier"
)

// The first chunk of the batch would take over 20 s, as in a region that is busy with other work.
func TestHandOverWrites_EndsABatchWithinAChunk(t *testing.T) {
	t.Parallel()
	tier.Full(t)
	const lines, sum = 2500, "select coalesce(sum(value), 0)::bigint from counter_value"
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us", "eu"}, AdjustConfig: func(c *node.Config) {
		if c.Region == "us" {
			c.Writer.MaxRowsPerSlice, c.Writer.MinGroupCommitInterval = 1, 20*time.Millisecond
		}
	}})
	responses := make(chan string, 1)
	go func() {
		r, _ := w.TryRequest(t, "us", "POST", "/batch", strings.Repeat(`{"op":"counter.incr","key":"a"}`+"\n", lines))
		responses <- r.Body
	}()
	waitCount(t, w, "us", "select count(*) from counter_value", 1)
	w.HandOverWrites(t, "us")
	handedOver := w.QueryInt(t, "eu", sum)
	body := <-responses
	written, refused := strings.Count(body, `"status":200`), strings.Count(body, "shutting down")
	if written+refused != lines || strings.LastIndex(body, `"status":200`) > strings.Index(body, `"status":503`) {
		t.Errorf("of %d lines, %d have 200 and %d have 503; want all, in that order", lines, written, refused)
	}
	if stored := w.QueryInt(t, "us", sum); stored != int64(written) || handedOver != stored || written >= 1000 {
		t.Errorf("%d lines were acknowledged, %d stored and %d handed over; want the same part of the first 1,000", written, stored, handedOver)
	}
}
