package simulation

import (
	"context"
	"database/sql"
	"fmt"
	"testing"
	"time"
	"uuid"

	"github.com/pangea-db/pangea/local/postgres"
	"github.com/pangea-db/pangea/node"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/store"
	"github.com/pangea-db/pangea/region/writer"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

func TestMain(m *testing.M) { regiontest.Main(m) }

// server has the database of a region: a simulated one, or one in Postgres.
type server interface {
	start() (s node.Store, kill func()) // opens it for a new process; what that has sent goes on when it is killed
	stall() (resume func())             // keeps transactions of the writer from ending
	waits()                             // returns when one does not end
	fill(full bool)                     // its disk
	crash()                             // ends the connections, and transactions that are under way
	overtake()                          // writes as another process does that has taken the lock unnoticed
	copy()                              // puts a copy in its place, while no process runs
}

// partition is how many entries are dropped at once.
const partition = 4

type simulated struct{ *database }

func newSimulated(_ testing.TB, name string) server {
	return simulated{newDatabase(name, func(string, *store.Commit) {})}
}

func (s simulated) start() (node.Store, func()) {
	d := newSimStore(s.database, partition)
	s.onEntriesDropped = func([]*region.Entry) {}
	return d, func() { s.updateAndNotify(func() { d.processKilled = true }) }
}

func (s simulated) stall() func() {
	s.updateAndNotify(func() { s.stalledUntil = time.Now().Add(time.Hour) })
	return func() { s.updateAndNotify(func() { s.stalledUntil = time.Time{} }) }
}

func (s simulated) waits()         { time.Sleep(time.Second) }
func (s simulated) fill(full bool) { s.updateAndNotify(func() { s.diskFull = full }) }
func (s simulated) crash()         { s.restart(false, nil) }

func (s simulated) overtake() {
	s.updateAndNotify(func() {
		s.tables = s.tables.clone()
		s.tables.logHead.CommitCount++
		s.tables.lastWriterID = uuid.New()
	})
}

func (s simulated) copy() { s.restart(false, func() { s.instanceID++ }) }

// inPostgres is a server that others share.
type inPostgres struct {
	t    testing.TB
	name string
	at   *postgres.Cluster
	sql  *sql.DB // of the database
	dsn  string
}

func newInPostgres(t testing.TB, name string) server {
	cluster, err := regiontest.Postgres()
	must(t, err)
	p := &inPostgres{t: t, name: name, at: cluster}
	p.create("template1")
	return p
}

func (p *inPostgres) create(template string) {
	database := fmt.Sprintf("%s_%d", p.name, time.Now().UnixNano())
	db, err := p.at.Open()
	must(p.t, err)
	defer db.Close()
	_, err = db.Exec("create database " + database + " template " + template)
	must(p.t, err)
	p.dsn = p.at.DSN(database)
	p.sql, err = sql.Open("postgres", p.dsn+" application_name=test")
	must(p.t, err)
	p.t.Cleanup(func() { _ = p.sql.Close() })
}

func (p *inPostgres) start() (node.Store, func()) {
	wire := regiontest.NewDBProxy(p.t, p.dsn)
	s, err := store.Open(context.Background(), store.Config{DSN: wire.DSN, Region: p.name, EntriesPerPartition: partition, MinRowsToCacheSetSize: 1})
	must(p.t, err)
	p.t.Cleanup(s.Close)
	return writer.Postgres{Store: s}, func() {
		wire.LimitBytes(0, 0)
		wire.CutConnections()
	}
}

func (p *inPostgres) stall() func() {
	tx, err := p.sql.Begin()
	must(p.t, err)
	_, err = tx.Exec("select from log_head for update")
	must(p.t, err)
	return func() { must(p.t, tx.Rollback()) }
}

func (p *inPostgres) waits() {
	regiontest.Eventually(p.t, regiontest.Timeout, func() string {
		n := 0
		must(p.t, p.sql.QueryRow("select count(*) from pg_stat_activity where datname = current_database() and wait_event_type = 'Lock'").Scan(&n))
		if n == 0 {
			return "no transaction waits"
		}
		return ""
	})
}

// fill has Postgres say at the end of each transaction what it says when its disk is full.
func (p *inPostgres) fill(full bool) {
	if !full {
		p.exec("drop function full_disk cascade")
		return
	}
	p.exec(`create function full_disk() returns trigger language plpgsql as $$ begin raise exception using errcode = 'disk_full'; end $$;
		create constraint trigger full_disk after update on log_head deferrable initially deferred for each row execute function full_disk()`)
}

func (p *inPostgres) crash() {
	p.exec("select pg_terminate_backend(pid, 10000) from pg_stat_activity where datname = current_database() and application_name <> 'test'")
}

func (p *inPostgres) overtake() {
	p.exec("update log_head set cycle = cycle + 1, writer = gen_random_uuid()")
}

func (p *inPostgres) copy() {
	p.crash()
	var name string
	must(p.t, p.sql.QueryRow("select current_database()").Scan(&name))
	must(p.t, p.sql.Close())
	p.create(name)
}

func (p *inPostgres) exec(statement string) {
	p.t.Helper()
	_, err := p.sql.Exec(statement)
	must(p.t, err)
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
