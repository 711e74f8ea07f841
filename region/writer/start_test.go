package writer_test

import (
	"sync"
	"testing"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/writer"
)

func TestDo_IsAdmittedOnceTheStateIsPublished(t *testing.T) {
	t.Parallel()
	pause := sync.OnceFunc(func() { time.Sleep(500 * time.Millisecond) }) // The session is still opening meanwhile.
	r := newRig(t, func(c *writer.Config) { c.PublishApplied = func(crdt.Vector, []*region.Entry) { pause() } })
	if _, err := r.writer.Do(t.Context(), region.Write{Op: region.PutProfile, Key: "k", Value: "1"}); err != nil {
		t.Error(err)
	}
}
