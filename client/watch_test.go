package client_test

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"testing"
	"time"

	"github.com/pangea-db/pangea/client"
	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/tests/kit/porttest"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

func TestWatch(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{Pins: region.Pins{"gdpr:": "eu"}})
	t.Run("reads follow", func(t *testing.T) { readReportedChanges(t, w) })
	t.Run("within a batch", func(t *testing.T) { resumeWithinABatch(t, w) })
	t.Run("refused", func(t *testing.T) { endAtARefusal(t, w) })
	t.Run("pinned", func(t *testing.T) { watchAtHome(t, w) })
	t.Run("region lost", func(t *testing.T) { goOnElsewhere(t, w) })
}

// watcher pulls the changes of a watch.
type watcher struct {
	*testing.T
	pull func() (client.Change, error, bool)
}

func watching(t *testing.T, changes func(context.Context) iter.Seq2[client.Change, error]) watcher {
	ctx, cancel := context.WithTimeout(t.Context(), regiontest.Timeout)
	pull, stop := iter.Pull2(changes(ctx))
	t.Cleanup(func() { stop(); cancel() })
	return watcher{t, pull}
}

func watch(t *testing.T, s *client.Session, after string, prefixes ...string) watcher {
	return watching(t, func(ctx context.Context) iter.Seq2[client.Change, error] {
		return s.WatchAfter(ctx, after, prefixes...)
	})
}

// expect wants the next change to be of a key or, for "", a Start.
func (w watcher) expect(key string) client.Change {
	w.Helper()
	c, err, ok := w.pull()
	if !ok || err != nil || c.Key != key || c.Start != (key == "") {
		w.Fatalf("the watch yields %+v, %v, %t; want the key %q", c, err, ok, key)
	}
	return c
}

func readReportedChanges(t *testing.T, w *regiontest.World) {
	s := session(t, w.URL("us", ""))
	changes := watch(t, s, "", "visits:", "cart:")
	changes.expect("")
	w.OK(t, "ap", "POST", "/counter/other/incr", "")
	written, _ := crdt.ParseVector(w.OK(t, "ap", "POST", "/counter/visits:1/incr", "").Field("version_vector"))
	c := changes.expect("visits:1")
	if seen, _ := crdt.ParseVector(s.Seen()); c.Class != client.ClassCounter || !seen.Covers(written) {
		t.Errorf("after %+v the session has seen %s, want %s", c, seen, written)
	}
	w.OK(t, "us", "PUT", "/profile/cart:1", "1")
	changes.expect("cart:1")
}

func resumeWithinABatch(t *testing.T, w *regiontest.World) {
	changes := watch(t, session(t, w.URL("us", "")), "", "batch:")
	changes.expect("")
	w.OK(t, "us", "POST", "/batch?atomic=true", `{"op":"counter.incr","key":"batch:a"}`+"\n"+`{"op":"counter.incr","key":"batch:b"}`)
	first, last := changes.expect("batch:a"), changes.expect("batch:b")
	again := watch(t, session(t, w.URL("ap", "")), first.Version, "batch:")
	again.expect("batch:a")
	again.expect("batch:b")
	w.OK(t, "us", "POST", "/counter/batch:c/incr", "")
	watch(t, session(t, w.URL("us", "")), last.Version, "batch:").expect("batch:c")
}

func endAtARefusal(t *testing.T, w *regiontest.World) {
	_, err, _ := watch(t, session(t, w.URL("us", "")), "no vector").pull()
	if p, ok := errors.AsType[*client.Problem](err); !ok || p.Name() != "malformed" {
		t.Errorf("a watch after no vector yields %v", err)
	}
	c, _ := client.New(client.Config{Addresses: []string{"http://" + porttest.Address(t)}, Timeout: 100 * time.Millisecond})
	s, _ := c.Session("")
	if _, err, _ := watch(t, s, "").pull(); err == nil {
		t.Error("a watch without any response yields no error")
	}
}

func watchAtHome(t *testing.T, w *regiontest.World) {
	s := session(t, w.URL("us", ""), w.URL("eu", ""))
	changes := watch(t, s, "", "gdpr:1")
	changes.expect("")
	w.RetryBatch(t, "eu", `{"op":"profile.put","key":"gdpr:1","value":1}`)
	again := watch(t, s, changes.expect("gdpr:1").Version, "gdpr:1")
	again.expect("") // what came between is in no log
}

func goOnElsewhere(t *testing.T, w *regiontest.World) {
	changes := watch(t, session(t, w.URL("us", ""), w.URL("ap", "")), "", "moved:")
	changes.expect("")
	w.Stop(t, "us")
	for i := range 3 {
		w.OK(t, "eu", "POST", fmt.Sprintf("/counter/moved:%d/incr", i), "")
	}
	for i := range 3 {
		changes.expect(fmt.Sprint("moved:", i))
	}
}
