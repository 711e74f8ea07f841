package importer

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pangea-db/pangea/node"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

func TestChunk_GrowsUntilItTakesHalfOfTheTimeout(t *testing.T) {
	for _, c := range []struct {
		rows int
		took time.Duration
		want int
	}{{16, 0, 128}, {128, time.Millisecond, 1000}, {100, 5 * time.Second, 100}, {1000, 20 * time.Second, 250}, {16, time.Minute, 16}} {
		if got := (&chunk{records: make([]*record, c.rows), took: c.took}).nextMaxRows(10 * time.Second); got != c.want {
			t.Errorf("after %d rows in %v come %d rows, want %d", c.rows, c.took, got, c.want)
		}
	}
}

// The region becomes slow when the chunks have their full size. The last one then takes four times the timeout.
func TestImport_OutlastsItsTimeoutWhileRowsAreWritten(t *testing.T) {
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us"}, AdjustConfig: func(c *node.Config) { c.Writer.MaxRowsPerSlice = 20 }})
	w.Exec(t, "us", w.DatabaseName("us"), `create function slow() returns trigger language plpgsql as 'begin perform pg_sleep(0.008); return new; end';
		create trigger slow after insert on profile for each row when (new.key::int >= 1152) execute function slow()`)
	t.Setenv("PANGEA_ADDRESS", w.URL("us", ""))
	t.Chdir(t.TempDir())
	runImport(t, "id\n"+repeat(2152, "%d\n"), "--class profile --key {id} --timeout 2s", 0, "0 refused")
	if n := w.QueryInt(t, "us", "select count(*) from profile"); n != 2152 {
		t.Errorf("the region has %d of 2152 records", n)
	}
}

func TestRetry_EndsOnlyIfNoChunkMakesProgress(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		im, began := &importer{timeout: 10 * time.Second}, time.Now()
		const progressInterval, lastProgress = 12 * time.Second, 10 * time.Minute // A slow chunk times out, and reads again.
		for at := progressInterval; at <= lastProgress; at += progressInterval {
			time.AfterFunc(at, func() { im.successes.Add(1) })
		}
		err := im.retry(t.Context(), func() error {
			time.Sleep(im.timeout)
			return context.DeadlineExceeded
		})
		if took := time.Since(began); !errors.Is(err, context.DeadlineExceeded) || took < lastProgress || took > lastProgress+4*im.timeout {
			t.Errorf("the retries ended after %v with %v, want a timeout soon after %v", took, err, lastProgress)
		}
	})
}
