package node_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/pangea-db/pangea/chaos/links"
	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// stall keeps a region's database from committing entries of a log until release is called, as a
// disk does whose fsync hangs.
func stall(t *testing.T, w *regiontest.World, name, log string) (release func()) {
	t.Helper()
	w.Exec(t, name, w.DatabaseName(name), fmt.Sprintf(`
		create table stalled as select 1 as n;
		create function stall() returns trigger language plpgsql as $$
		begin
			while exists (select from stalled) loop
				perform pg_sleep(0.05);
			end loop;
			return new;
		end $$;
		create trigger stall before insert on entry for each row when (new.origin = '%s') execute function stall()`, log))
	return func() { w.Exec(t, name, w.DatabaseName(name), "delete from stalled") }
}

// waitStalled waits until an entry has come to a region that cannot store it.
func waitStalled(t *testing.T, w *regiontest.World, name string) {
	t.Helper()
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		if !stalled(t, w, name) {
			return name + " stores nothing"
		}
		return ""
	})
}

func stalled(t *testing.T, w *regiontest.World, name string) bool {
	t.Helper()
	return w.QueryInt(t, name, "select count(*) from pg_stat_activity where datname = current_database() and wait_event = 'PgSleep'") > 0
}

// eu sets a field while it is cut off, and us removes it later. The entry of eu comes to ap, which
// cannot store it for now, and to nobody else: eu loses its disks. us may garbage-collect the removal once it is
// certain that ap has stored the entry or dropped it: the field remains removed everywhere (I7).
func TestTombstone_IsKeptWhileAPeerMayStoreAConcurrentSet(t *testing.T) {
	t.Parallel()
	for name, hinder := range map[string]func(*testing.T, *regiontest.World) (release func()){
		"a commit hangs": func(t *testing.T, w *regiontest.World) func() {
			release := stall(t, w, "ap", "eu")
			return func() {
				regiontest.Consistently(t, 11*time.Second, func() string { // us looks for tombstones each 10 s
					purged := w.QueryInt(t, "us", "select count(*) from prefs where removed") == 0
					if purged && stalled(t, w, "ap") { // a region gives a commit up after 30 s
						return "us has garbage-collected the removal"
					}
					return ""
				})
				release()
			}
		},
		"the database is down": func(t *testing.T, w *regiontest.World) func() {
			if err := w.PostgresCluster("ap").Stop(t.Context()); err != nil {
				t.Fatal(err)
			}
			return func() {
				regiontest.Consistently(t, 20*time.Second, func() string { // eu returns, and us looks for tombstones each 10 s
					return shows(t, w, "us", "/prefs/p", "value", "map[g:1]")
				})
				if err := w.PostgresCluster("ap").Start(t.Context()); err != nil {
					t.Fatal(err)
				}
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := regiontest.New(t, regiontest.Options{RelayAfter: time.Second, OwnPostgresRegion: "ap"})
			w.OK(t, "us", "PATCH", "/prefs/p", `{"f":1,"g":1}`)
			w.OK(t, "eu", "POST", "/counter/a/incr", "")
			w.WaitConverged(t)
			w.CutLink(t, "us", "eu", links.BothWays, links.Refuse)
			w.CutLink(t, "eu", "ap", links.BothWays, links.Refuse)
			w.OK(t, "eu", "PATCH", "/prefs/p", `{"f":2}`)
			w.OK(t, "us", "PATCH", "/prefs/p", `{"f":null}`)
			regiontest.Eventually(t, regiontest.Timeout, func() string {
				if s := w.Status(t, "us"); s.Peers[0].Region != "ap" || s.Peers[0].AppliedSeq != s.Head.Seq {
					return "ap has not applied the removal, as far as us knows"
				}
				return ""
			})

			release := hinder(t, w)
			w.Heal(t, "eu", "ap")
			if name == "a commit hangs" {
				waitStalled(t, w, "ap")
			}
			regiontest.Consistently(t, 2*time.Second, func() string { // the entry comes to ap
				return shows(t, w, "us", "/prefs/p", "value", "map[g:1]")
			})
			w.Destroy(t, "eu")
			w.HealAll(t)
			w.Start(t, "eu")
			release()
			w.WaitReady(t, "ap")
			checkFieldIsGone(t, w)
		})
	}
}

// us writes an entry that comes to eu, which cannot store it for now, and to nobody else. Then the
// machine of us is restored to a copy of before. Nobody stores more of the log of us than the copy has,
// but eu will: us must not give the name to another entry (I14), nor take what eu stores for that.
func TestRestore_APeerThatIsStillStoringAcknowledgesLater(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{OwnPostgresRegion: "us"})
	w.OK(t, "us", "POST", "/counter/a/incr", "")
	w.WaitConverged(t)
	w.Stop(t, "us")
	copyFiles(t, w, "us")
	w.Start(t, "us")
	w.WaitConverged(t)

	release := stall(t, w, "eu", "us")
	w.CutLink(t, "us", "ap", links.BothWays, links.Refuse)
	w.OK(t, "us", "POST", "/counter/old/incr", `{"by":7}`)
	waitStalled(t, w, "eu")
	w.Stop(t, "us")
	restoreFiles(t, w, "us", true)
	w.Heal(t, "us", "ap")
	w.Start(t, "us")
	w.CutLink(t, "us", "ap", links.BothWays, links.Refuse)
	if a := w.Do(t, "us", "POST", "/counter/new/incr", "", "X-Ack", "peer", "Prefer", "wait=1"); a.Status != 504 {
		t.Errorf("no peer can have stored it, and the response is %d %s", a.Status, a.Body)
	}
	release()
	w.HealAll(t)
	w.OK(t, "us", "POST", "/counter/new/incr", "", "X-Ack", "all", "Prefer", "wait=30")
	w.WaitConverged(t)
	for _, name := range w.RegionNames() {
		if old, now := counter(t, w, name, "old"), counter(t, w, name, "new"); old != 7 || now != 2 {
			t.Errorf("%s has %d of 7 written before and %d of 2 after the machine was restored", name, old, now)
		}
	}
}

// us is lost twice. In between it has written an entry that a client has seen and nobody has stored.
// Peers have learned of that log, so its name is not given again (I14): the client's vector would be
// taken for one of other entries.
func TestEpoch_ANameThatPeersKnowIsNotReused(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{})
	w.OK(t, "us", "POST", "/counter/a/incr", "")
	w.WaitConverged(t)
	w.Destroy(t, "us")
	w.Start(t, "us")
	w.WaitConverged(t)
	own := crdt.Origin{Region: "us", Epoch: w.Status(t, "us").Epoch}
	for _, name := range []string{"eu", "ap"} {
		regiontest.Eventually(t, regiontest.Timeout, func() string {
			if w.QueryInt(t, name, "select count(*) from peer where stored like $1", "%us=%"+fmt.Sprint(own.Epoch)+".%") == 0 {
				return name + " does not remember " + own.String()
			}
			return ""
		})
		w.CutLink(t, "us", name, links.BothWays, links.Refuse)
	}
	w.OK(t, "us", "POST", "/counter/x/incr", "")
	w.Destroy(t, "us")
	w.Stop(t, "eu") // its database remembers
	w.HealAll(t)
	w.StartWithoutWaiting(t, "eu")
	w.Start(t, "us")
	w.OK(t, "us", "POST", "/counter/y/incr", "")
	if epoch := w.Status(t, "us").Epoch; epoch <= own.Epoch {
		t.Errorf("two logs are called %s", own)
	}
}
