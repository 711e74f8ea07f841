package applier_test

import (
	"slices"
	"testing"
	"time"

	"github.com/pangea-db/pangea/applier"
	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/watchdog"
)

func keepsFailing(w *watchdog.Watchdog, name string) bool {
	return slices.ContainsFunc(w.Status(), func(l region.LoopStatus) bool { return l.Name == name && l.Stuck && l.Error != "" })
}

func TestApplier_IsStuckOnlyWhileItsPeerIsPresent(t *testing.T) {
	w, loops := newWorld(t, time.Millisecond), watchdog.New(100*time.Millisecond)
	w.us.commit(10)
	w.recreate(t, 11)
	w.usHTTP.Close()
	w.read(t, func(c *applier.Config) { c.Watchdog = loops })
	eventually(t, "the applier is stuck", func() bool { return keepsFailing(loops, "applier/us") })
	check(t, w.server.Close())
	eventually(t, "the applier is idle", func() bool { return !loops.Status()[0].Stuck })
}

func TestRelay_IsStuckOnlyWhileAPeerOffersTheLog(t *testing.T) {
	holder := newLogServer(t)
	holder.Close()
	r := newRelay(newSink(), map[string]*logServer{"us": holder})
	r.loops = watchdog.New(100 * time.Millisecond)
	r.says(us2, crdt.Vector{us: 10}, nil)
	r.run(t, 0)
	eventually(t, "the relay is stuck", func() bool { return keepsFailing(r.loops, "relay/us") })
	r.says(us2, crdt.Vector{us: 10}, crdt.Vector{us: 11})
	eventually(t, "the relay is idle", func() bool { return len(r.loops.Status()) == 0 })
}
