package writer_test

import (
	"testing"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
	"github.com/pangea-db/pangea/tests/kit/tier"
)

// A conflict that a merge finds is numbered in a log that is known to be this process's, or in
// a new one: the database may be an older copy, of which the newest gave the number already.
func TestConflicts_AreNumberedInAVerifiedLog(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	r := rigWithPeer(t, newDatabase(t))
	stop := r.start(t, r.writer)
	r.claim(0, region.Checksum{})
	r.waitVerified(t)
	if _, err := r.writer.Do(t.Context(), region.Write{Op: region.PutProfile, Key: "k", Value: "1"}); err != nil {
		t.Fatal(err)
	}
	stop()
	second := rigWithPeer(t, r.dsn) // whose peer says nothing
	second.run(t, second.writer)
	deliver(t, second.writer, newRemote("ap").profile("k", "2"))
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		if v := second.tracker.Vector(); v[crdt.Origin{Region: "ap", Epoch: 1}] == 0 {
			return "applied " + v.String()
		}
		return ""
	})
	conflicts, _, err := second.store.Conflicts(t.Context(), region.ConflictFilter{}, 1<<62, 9)
	if want := region.FirstConflictNumber(second.tracker.Local().Origin.Epoch); err != nil || len(conflicts) != 1 || want == 1 || conflicts[0].ID.Number != want {
		t.Errorf("got %+v, %v; want one with the number %d, of a later epoch", conflicts, err, want)
	}
}

// profile appends an entry that wins over what was written before.
func (r *remote) profile(key, value string) *region.Entry {
	e := r.entry(nil)
	e.Events = []region.Event{{Kind: region.ProfilePut, Key: key, Value: value, Stamp: crdt.StampAt(time.Now())}}
	e.Encode(nil, region.Checksum{})
	return e
}
