package simulation

import (
	"context"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"time"
	"uuid"

	"github.com/pangea-db/pangea/node"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
	"github.com/pangea-db/pangea/region/store"
	"github.com/pangea-db/pangea/region/writer"
	"github.com/pangea-db/pangea/tests/kit/tier"
)

const layoutSteps = 120

// A history has the same results whether prefs are never packed, or packed from the start in us and from midway in eu.
func TestStore_LayoutsOfPrefsAgree(t *testing.T) {
	seen := map[string]int{}
	for seed := range tier.Rounds[uint64](1, 3) {
		want := playLayouts(t, seed, [2]int{math.MaxInt, math.MaxInt}, map[string]int{})
		got := playLayouts(t, seed, [2]int{0, layoutSteps / 3}, seen)
		for i := range want {
			if want[i] != got[i] {
				t.Fatalf("with seed %d, after %s\nunpacked (-) and packed (+) differ:\n%.2000s\n%.2000s", seed, names(want[:i+1]), missing("-", want[i], got[i]), missing("+", got[i], want[i]))
			}
		}
	}
	t.Log(seen)
	events := []string{"write packs", "write unpacks", "merge packs", "merge unpacks", "job packs", "join unpacks", "soft deletion", "too wide to cache", "indexed"}
	for _, event := range tier.Rounds(nil, events) {
		if seen[event] == 0 {
			t.Errorf("no history has the event %q", event)
		}
	}
}

// layoutPair is a pair whose transcript has only what the layout of prefs must not affect.
type layoutPair struct {
	*pair
	wasPacked map[*party]map[string]bool // by key, after the last step
	seen      map[string]int             // counts the events that make a history worth playing
}

// playLayouts returns the results of each step. Each region enables packing before the step that packFrom gives.
func playLayouts(t *testing.T, seed uint64, packFrom [2]int, seen map[string]int) (results []string) {
	w := layoutPair{&pair{t: t, now: time.Unix(1000, 0).UTC(), writers: map[uuid.UUID]int{}, indexedItems: map[region.Class]int{}}, map[*party]map[string]bool{}, seen}
	for i, name := range []string{"us", "eu"} {
		p := &party{name: name, server: newLayoutServer(t, name, seed+uint64(i))}
		w.regions = append(w.regions, p)
		w.restart(p, p)
		defer func() { p.session.Close(); p.kill() }()
	}
	steps := map[string]func(p, other *party){
		"write": w.writePrefs, "merge": w.mergeSeveral, "join": w.join, "job": w.packSome, "sweep": w.sweepSome,
		"collect": w.collectAll, "index": w.buildIndexesSilently, "restart": w.reopen,
	}
	drawn := append(slices.Repeat([]string{"write", "write", "merge"}, 5), "join", "join", "job", "sweep", "collect", "collect", "index", "restart")
	defer func() {
		if t.Failed() {
			t.Logf("seed %d, packing from %d, after %s", seed, packFrom, names(append(results, w.transcript.String())))
		}
	}()
	for n := range tier.Rounds(15, layoutSteps) {
		w.chance = rand.New(rand.NewPCG(seed, uint64(n))) // The number of draws within a step may depend on the layout.
		i, step := w.chance.IntN(2), w.pick(drawn...)
		if n == layoutSteps/3 {
			i, step = 1, "job"
		}
		p := w.regions[i]
		if n >= packFrom[i] {
			must(t, p.session.EnablePacking(t.Context()))
		}
		w.transcript.Reset()
		w.logf("%d %s in %s", n, step, p.name)
		w.now = w.now.Add(time.Second)
		steps[step](p, w.regions[1-i])
		w.checkTables(p, step)
		w.lookAtPrefs(p)
		results = append(results, w.transcript.String())
	}
	seen["indexed"] += w.indexedItems[region.Prefs]
	return results
}

// layoutServer opens stores that may have a tiny cache, and may prefetch for each transaction.
type layoutServer struct {
	*inPostgres
	cacheBytes int
}

func newLayoutServer(t *testing.T, name string, variant uint64) layoutServer {
	s := layoutServer{newInPostgres(t, name).(*inPostgres), []int{0, 4000}[variant%2]}
	if variant%4 >= 2 { // A store that cannot count page reads treats its data as cold.
		s.exec("alter function pg_stat_get_xact_blocks_hit rename to unavailable")
	}
	return s
}

func (s layoutServer) start() (node.Store, func()) {
	opened, err := store.Open(s.t.Context(), store.Config{DSN: s.dsn, Region: s.name, CacheBytes: s.cacheBytes})
	must(s.t, err)
	return prefetchingStore{writer.Postgres{Store: opened}}, opened.Close
}

// crash does nothing, so that the pair only opens a new session.
func (layoutServer) crash() {}

type prefetchingStore struct{ writer.Postgres }

func (s prefetchingStore) Acquire(ctx context.Context, timeout time.Duration) (writer.Session, error) {
	session, err := s.Postgres.Acquire(ctx, timeout)
	return prefetchingSession{session, s.Store}, err
}

type prefetchingSession struct {
	writer.Session
	store *store.Store
}

func (s prefetchingSession) LoadReadSet(ctx context.Context, rows *state.Rows) error {
	if s.store.IsCold() {
		s.store.Prefetch(ctx, true, rows.Accesses)
	}
	return s.Session.LoadReadSet(ctx, rows)
}

// selectRows returns the rows of a query as sorted texts.
func (w layoutPair) selectRows(p *party, query string) (all []string) {
	rows, err := p.server.(layoutServer).sql.Query(fmt.Sprintf("select r::text from (%s) r order by 1", query))
	must(w.t, err)
	defer rows.Close()
	for rows.Next() {
		var row string
		must(w.t, rows.Scan(&row))
		all = append(all, row)
	}
	must(w.t, rows.Err())
	return all
}

// checkTables checks the invariants of the two tables, and counts the records that step has moved.
func (w layoutPair) checkTables(p *party, step string) {
	if faults := w.selectRows(p, `select key, 'is in both tables' from prefs_packed where key in (select key from prefs_field)
		union all select key, 'has a soft-deleted field' from prefs_packed p join life using (key), unpack_prefs(p) f
			where class = 'prefs' and part = 'cleared:' || f.origin and life.seq >= f.seq
		union all select key, 'miscounts its tombstones' from prefs_packed p where tombstones <> (select count(*) from unpack_prefs(p) where value is null and strpos(fields, chr(30)) > 0)
		union all select key, 'is too large' from prefs_packed where octet_length(fields) > 1850`); len(faults) > 0 {
		w.t.Fatalf("after %s: %s", names([]string{w.transcript.String()}), faults)
	}
	isPacked := map[string]bool{}
	for table, move := range map[string]string{"prefs_field": " unpacks", "prefs_packed": " packs"} {
		for _, key := range w.selectRows(p, "select distinct key from "+table) {
			isPacked[key] = table == "prefs_packed"
			if was, existed := w.wasPacked[p][key]; existed && was != isPacked[key] {
				w.seen[step+move]++
			}
		}
	}
	w.wasPacked[p] = isPacked
	w.seen["too wide to cache"] += len(w.selectRows(p, "select key from prefs_field group by key having count(*) > 256"))
}
