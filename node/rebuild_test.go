package node_test

import (
	"errors"
	"log/slog"
	"testing"

	"github.com/pangea-db/pangea/chaos/links"
	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region/stream"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// An erasure replaces the stream of us after its backup. us is then restored while no peer can be reached, and gets all later
// writes from the new stream.
func TestReplay_AfterAnErasure(t *testing.T) {
	t.Parallel()
	for name, regions := range map[string][]string{"alone": {"us"}, "its peer is away": {"us", "eu"}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := regiontest.New(t, regiontest.Options{Regions: regions, AdjustConfig: hasty})
			exec := func(query string) { w.Exec(t, "us", w.DatabaseName("us"), query) }
			w.OK(t, "us", "PUT", "/profile/person%2F4%2Fname", `"`+mark+`"`)
			// The erasure waits for this idempotency key, and the trigger keeps the later entries as if they were young.
			exec(`create function keep() returns trigger language plpgsql as $$ begin return null; end $$`)
			exec("create trigger keep before delete on idempotency for each row execute function keep()")
			w.OK(t, "us", "POST", "/counter/b/incr", "", "Idempotency-Key", "k")
			path := erase(t, w, "us", `{"prefixes":["person/4/"]}`)
			waitErasure(t, w, "us", path, "stage", "aging")
			// The backup must contain the entry with which eu finishes the stage. Later writes of us depend on that entry,
			// and cannot be applied without it.
			waitErasure(t, w, "us", path, "waits_for", "[us]")
			regiontest.Eventually(t, regiontest.Timeout, func() string {
				if w.QueryInt(t, "us", "select count(*) from entry") > 0 {
					return "us keeps entries"
				}
				return ""
			})
			exec("create trigger keep before delete on entry for each row execute function keep()")
			w.Stop(t, "us")
			w.DumpDatabase(t, "us")
			w.Start(t, "us")
			writeEntries(t, w, 20)
			w.WaitConverged(t)
			exec("drop trigger keep on idempotency")
			waitErasure(t, w, "us", path, "status", "done")
			wholeLogInStream(t, w)
			if n := marks(t, w, "us"); n > 0 {
				t.Errorf("us has the mark in %d places", n)
			}

			w.Stop(t, "us")
			for _, peer := range regions[1:] {
				w.CutLink(t, "us", peer, links.BothWays, links.Refuse)
			}
			w.Restore(t, "us")
			w.Start(t, "us")
			regiontest.Eventually(t, regiontest.Timeout, func() string { return shows(t, w, "us", "/counter/a", "value", "20") })
		})
	}
}

// us stops while its stream is being refilled. That stream cannot show whether the database is the newest copy, so a region that
// reaches no peer must not sell its share (I18).
func TestStock_IsFrozenIfTheStreamIsBeingRefilled(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us", "eu"}})
	openShop(t, w, 5)
	own := crdt.Origin{Region: "us", Epoch: w.Status(t, "us").Epoch}
	w.Stop(t, "us")
	server, err := stream.Serve(t.Context(), stream.Config{
		Region: "us", ListenAddress: "127.0.0.1:0", StoreDir: w.Config("us").StoreDir, StreamBytes: 64 << 20, Logger: slog.New(slog.DiscardHandler),
	})
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(server.Log(own).Recreate(t.Context(), 1), server.Close()); err != nil {
		t.Fatal(err)
	}
	w.CutLink(t, "us", "eu", links.BothWays, links.Refuse)
	w.Start(t, "us")
	wantProblem(t, w.Do(t, "us", "POST", "/stock/lamp/take", ""), 503, "rights-away", "frozen", "5")
}
