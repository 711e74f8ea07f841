package writer_test

import (
	"testing"

	"github.com/pangea-db/pangea/region/state"
	"github.com/pangea-db/pangea/region/writer"
)

// A region that keeps up with a peer's import never fills a slice. It must not cache those records either.
func TestMerge_OfManyRowsIsBulkWork(t *testing.T) {
	t.Parallel()
	for rows, want := range map[int]bool{10: false, 128: true} {
		isBulk := make(chan bool, 1)
		r := &rig{dsn: newDatabase(t)}
		r.store, r.tracker, _ = r.open(t, r.dsn, nil)
		onCommit := func(changed *state.Rows) {
			if changed != nil && changed.Len() > 0 && len(isBulk) == 0 {
				isBulk <- changed.IsBulk
			}
		}
		r.writer = writer.New(writer.Config{Region: "us", OnCommit: onCommit}, writer.Postgres{Store: r.store}, r.tracker)
		r.run(t, r.writer)
		peer := newRemote("eu")
		peer.backlog(rows, rows)
		deliver(t, r.writer, peer.log...)
		if got := <-isBulk; got != want {
			t.Errorf("a merge of %d rows has IsBulk = %t", rows, got)
		}
	}
}
