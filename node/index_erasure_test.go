package node_test

import (
	"strings"
	"testing"

	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// leaveUnfinishedBuild restarts a region with one more index, which was removed from topology.yaml when its build had
// reached key. A dump keeps the index from being dropped until endDump is called.
func leaveUnfinishedBuild(t *testing.T, w *regiontest.World, name, key string) (endDump func()) {
	t.Helper()
	w.Stop(t, name)
	w.Exec(t, name, w.DatabaseName(name), "create table index_entries_999999 (like "+indexTableOf(t, w, name, "profile")+" including all)")
	w.Exec(t, name, w.DatabaseName(name), `update index_catalog set indexes = indexes::jsonb ||
		((indexes::jsonb->0) || '{"id":999999,"name":"removed","prefix":"person/","build":{"last":{"key":"`+key+`"},"rows":1}}')`)
	endDump = w.LockTableForReading(t, name, "index_entries_999999")
	w.Start(t, name)
	w.WaitConverged(t)
	return endDump
}

func waitErasureBlockedByIndex(t *testing.T, w *regiontest.World, name, path string) {
	t.Helper()
	regiontest.Eventually(t, 2*regiontest.Timeout, func() string {
		a := w.OK(t, name, "GET", path, "")
		if a.Field("status") == "done" {
			t.Fatal("the erasure is done, although the position of a build has the person's key")
		}
		if !strings.Contains(a.Field("detail"), "index") {
			return a.Body
		}
		return ""
	})
}

// Erasures wait for builds, so a build must end although each of its steps is followed by more than a page of higher keys.
func TestIndex_BuildEndsUnderAscendingKeys(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us"}})
	w.OK(t, "us", "PUT", "/profile/order:0", `{"n":1}`)
	byN := `a: {class: profile, prefix: "order:", by: ["n:number"]}`
	w.ReloadTopology(t, "us", withIndexes(t, w.Topology, byN))
	waitIndexes(t, w, "us", 1)
	w.Exec(t, "us", w.DatabaseName("us"), `create sequence orders start 100000000;
		create function add_orders() returns trigger language plpgsql as $$ begin
			insert into profile (key, value, stamp, origin, seq, ordinal) select 'order:' || nextval('orders'), '{}', 1, 'us', 1, 1 from generate_series(1, 4001);
			return null;
		end $$;
		create trigger add_orders after update on index_catalog for each row execute function add_orders()`)
	w.ReloadTopology(t, "us", withIndexes(t, w.Topology, byN, `b: {class: profile, prefix: "order", by: ["n:number"]}`))
	waitIndexes(t, w, "us", 2)
	wantIndexKeys(t, w, "us", "b", "order:0")
}
