package writer_test

import (
	"errors"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/writer"
	"github.com/pangea-db/pangea/tests/kit/tier"
)

// Each write fills a group, and the queue would take 10 s. Those that have waited too long are refused, and have no effect.
func TestDo_ALongQueueIsShed(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	const writes = 50
	r := newRig(t, func(c *writer.Config) { c.MinGroupCommitInterval = 200 * time.Millisecond })
	r.write(t)
	var clients sync.WaitGroup
	var made atomic.Int64
	for i := range writes {
		clients.Go(func() {
			w := region.Write{Op: region.PutProfile, Key: "late" + strconv.Itoa(i), Value: `"` + strings.Repeat("a", region.MaxEntryBytes/2) + `"`}
			if _, err := r.writer.Do(t.Context(), w); err == nil {
				made.Add(1)
			} else if !errors.Is(err, region.ErrUnavailable) {
				t.Error(err)
			}
		})
	}
	clients.Wait()
	if rows := number(t, r.sql(t), "select count(*) from profile where key like 'late%'"); rows != made.Load() || rows == 0 || rows > writes/2 {
		t.Errorf("%d of %d writes were made, and there are %d rows", made.Load(), writes, rows)
	}
}

// The request takes 4 s, and another one waits behind it.
func TestDoAll_ALongRequestIsNotShed(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	r := newRig(t, func(c *writer.Config) { c.MinGroupCommitInterval = 200 * time.Millisecond })
	r.write(t)
	var writes []region.Write
	for i := range 20 {
		writes = append(writes, region.Write{Op: region.PutProfile, Key: "long" + strconv.Itoa(i), Value: `"` + strings.Repeat("a", region.MaxEntryBytes/2) + `"`})
	}
	var behind sync.WaitGroup
	defer behind.Wait()
	behind.Go(func() {
		time.Sleep(time.Second)
		_, _ = r.writer.Do(t.Context(), region.Write{Op: region.IncrCounter, Key: "behind", Amount: 1})
	})
	if _, errs := r.writer.DoAll(t.Context(), writes); errors.Join(errs...) != nil {
		t.Error(errors.Join(errs...))
	}
}
