package writer_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/local/postgres"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/gc"
	"github.com/pangea-db/pangea/region/position"
	"github.com/pangea-db/pangea/region/state"
	"github.com/pangea-db/pangea/region/store"
	"github.com/pangea-db/pangea/region/writer"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

func TestMain(m *testing.M) { regiontest.Main(m) }

// rig is a writer on a database of its own, reached through a wire that can be cut.
type rig struct {
	dsn     string // straight to the database
	wire    *regiontest.DBProxy
	store   *store.Store
	tracker *position.Tracker
	writer  *writer.Writer

	editable time.Duration // as in gc.Config
}

// newRig starts a writer for region us. change may adjust its configuration.
func newRig(t testing.TB, change func(*writer.Config)) *rig {
	t.Helper()
	return (&rig{}).connect(t, change)
}

// newTextRig starts a writer whose removed characters are kept for editable.
func newTextRig(t testing.TB, editable time.Duration) *rig {
	t.Helper()
	return (&rig{editable: editable}).connect(t, nil)
}

func (r *rig) connect(t testing.TB, change func(*writer.Config)) *rig {
	t.Helper()
	r.dsn = newDatabase(t)
	r.wire = regiontest.NewDBProxy(t, r.dsn)
	r.store, r.tracker, r.writer = r.open(t, r.wire.DSN, change)
	r.run(t, r.writer)
	// If a test added peers before the writer's first step, the writer would wait for a snapshot from them.
	ctx, cancel := context.WithTimeout(t.Context(), regiontest.Timeout)
	defer cancel()
	if err := r.writer.WaitAcceptingDeliveries(ctx); err != nil {
		t.Fatal("the writer accepts no deliveries:", err)
	}
	return r
}

func newDatabase(t testing.TB) string {
	t.Helper()
	cluster, err := regiontest.Postgres()
	if err != nil {
		t.Fatal(err)
	}
	return newDatabaseAt(t, cluster)
}

func newDatabaseAt(t testing.TB, cluster *postgres.Cluster) string {
	t.Helper()
	name := fmt.Sprintf("writer_%d", time.Now().UnixNano())
	if err := cluster.CreateDatabase(t.Context(), name); err != nil {
		t.Fatal(err)
	}
	return cluster.DSN(name)
}

func (r *rig) open(t testing.TB, dsn string, change func(*writer.Config)) (*store.Store, *position.Tracker, *writer.Writer) {
	t.Helper()
	s, err := store.Open(context.Background(), store.Config{DSN: dsn, Region: "us"})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(s.Close)
	c := writer.Config{Region: "us", LockTimeout: 3 * time.Second}
	if change != nil {
		change(&c)
	}
	tracker := position.New("us", "us", time.Now)
	var collector *gc.Collector
	c.OnCommit, c.RunInBackground = func(rows *state.Rows) { collector.NotifyCommit(rows) }, func(ctx context.Context) { collector.Run(ctx) }
	w := writer.New(c, writer.Postgres{Store: s}, tracker)
	collector = gc.New(gc.Config{Region: c.Region, Store: s, Writer: w, Tracker: tracker, Clock: c.Clock, TextHistoryRetention: r.editable})
	return s, tracker, w
}

// run starts w until the test ends, and waits until it has the database.
func (r *rig) run(t testing.TB, w *writer.Writer) {
	t.Helper()
	t.Cleanup(r.start(t, w))
}

// start is run for a writer that the test stops itself.
func (r *rig) start(t testing.TB, w *writer.Writer) (stop func()) {
	t.Helper()
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error, 1)
	go func() { done <- w.Run(ctx) }()
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		if r.tracker.Local() == nil {
			return "the writer has not opened the database"
		}
		return ""
	})
	return func() {
		cancel()
		if err := <-done; err != nil {
			t.Errorf("the writer ended: %v", err)
		}
	}
}

// sql runs statements on a connection past the wire.
func (r *rig) sql(t testing.TB) *pgx.Conn {
	t.Helper()
	conn, err := pgx.Connect(t.Context(), r.dsn)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close(context.Background()) })
	return conn
}

// number is the result of a query that yields one.
func number(t testing.TB, conn *pgx.Conn, query string, args ...any) (n int64) {
	t.Helper()
	if err := conn.QueryRow(t.Context(), query, args...).Scan(&n); err != nil {
		t.Fatalf("%s: %v", query, err)
	}
	return n
}

func incr(key string) region.Write { return region.Write{Op: region.IncrCounter, Key: key, Amount: 1} }
