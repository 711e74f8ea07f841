package watchdog

import (
	"cmp"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/pangea-db/pangea/region"
)

// DefaultLimit is longer than a failover of the database, from which all loops recover by themselves.
const DefaultLimit = 30 * time.Second

// A Watchdog holds the progress of a region's loops. It is safe for concurrent use.
type Watchdog struct {
	limit time.Duration

	mu        sync.Mutex // also guards the fields of all loops
	loops     map[string]*Loop
	exclusive *Loop // the loop for which all others may have to wait, or nil
}

// New returns a watchdog for which a loop is stuck after limit without progress. Zero selects DefaultLimit.
func New(limit time.Duration) *Watchdog {
	return &Watchdog{limit: cmp.Or(limit, DefaultLimit), loops: map[string]*Loop{}}
}

// Loop returns the loop with the given name, and adds it if it is new. If w is nil, the loop is not watched.
func (w *Watchdog) Loop(name string) *Loop {
	if w == nil {
		w = New(0)
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.loops[name] == nil {
		w.loops[name] = &Loop{watchdog: w, name: name}
	}
	return w.loops[name]
}

// Status returns the state of all loops, sorted by name.
func (w *Watchdog) Status() []region.LoopStatus {
	w.mu.Lock()
	defer w.mu.Unlock()
	all := make([]region.LoopStatus, 0, len(w.loops))
	for _, name := range slices.Sorted(maps.Keys(w.loops)) {
		all = append(all, w.statusOf(w.loops[name]))
	}
	return all
}

func (w *Watchdog) statusOf(l *Loop) region.LoopStatus {
	s := region.LoopStatus{Name: l.name}
	if w.exclusive != nil && w.exclusive != l {
		return s
	}
	running, failing := l.watchedTime(l.stepBegunAt, time.Now()), l.watchedTime(l.failingSince, l.lastFailureAt)
	s.Stuck = running >= max(w.limit, l.stepLimit) || failing >= w.limit
	s.SecondsWithoutProgress = max(running, failing).Seconds()
	if l.lastError != nil {
		s.Error = l.lastError.Error()
	}
	return s
}

// watchedTime returns the part of a period that lies after the last suspension, or 0 if from is zero.
func (l *Loop) watchedTime(from, to time.Time) time.Duration {
	if from.IsZero() {
		return 0
	}
	return max(0, min(to.Sub(from), to.Sub(l.resumedAt)))
}
