package pglogical

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/goccy/go-yaml"

	"github.com/pangea-db/pangea/local/apt"
	"github.com/pangea-db/pangea/local/postgres"
	"github.com/pangea-db/pangea/local/stack"
	"github.com/pangea-db/pangea/region/topology"
)

// mesh is one Postgres per region, with pglogical replication between every pair and last-update-wins conflict
// resolution.
//
//	pgbench ─▶ us ◀─ toxiproxy ─▶ eu ◀─ pgbench     each node subscribes to each other;
//	              ▲             ▲                   a subscription is a connection through
//	              └─▶   ap   ◀──┘                   the link that would carry a log
//
// The mesh is a separate stack in which only Postgres and toxiproxy run. It uses Pangea's Postgres settings plus those
// that pglogical requires. Every choice favours pglogical: subscribers commit asynchronously, which is the default, and
// pgbench connects through the Unix socket. An apply worker fails if a client inserts the same key at the same moment.
// pglogical restarts it, normally after 5 s. Rows that are still missing in the end count as differing keys.
type mesh struct {
	bin   postgres.Binaries
	stack *stack.Stack
	nodes map[string]*sql.DB // database of each region
}

// withMesh starts an empty pglogical cluster under stateDir, calls do, and deletes the cluster. The binaries must be in
// stateDir/bin.
func withMesh(ctx context.Context, bin postgres.Binaries, stateDir string, world *topology.Topology, do func(*mesh) error) (err error) {
	root := filepath.Join(stateDir, "mesh")
	if err := deleteMesh(ctx, root); err != nil {
		return fmt.Errorf("clean up after the last mesh: %w", err)
	}
	defer func() { err = errors.Join(err, deleteMesh(context.WithoutCancel(ctx), root)) }()
	if err := createStackDir(root, filepath.Join(stateDir, "bin"), world); err != nil {
		return fmt.Errorf("make the root of the mesh: %w", err)
	}
	m := &mesh{bin: bin}
	if m.stack, err = stack.Open(root); err != nil {
		return err
	}
	// Point the replication links at Postgres instead of NATS. This is done in memory, because validation rejects a
	// topology file in which two processes share an address.
	for i, r := range m.stack.Topology().Regions {
		m.stack.Topology().Regions[i].NATS = r.Postgres
	}
	defer m.close()
	if err := m.startAndConfigure(ctx); err != nil {
		return err
	}
	return do(m)
}

func discardProgress(string, string) {}

func deleteMesh(ctx context.Context, root string) error {
	s, err := stack.Open(root)
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	return errors.Join(s.Clean(ctx, discardProgress), os.RemoveAll(root))
}

func createStackDir(root, binDir string, world *topology.Topology) error {
	text, err := yaml.Marshal(world)
	if err != nil {
		return err
	}
	if binDir, err = filepath.Abs(binDir); err != nil {
		return err
	}
	return errors.Join(
		os.MkdirAll(filepath.Join(root, ".pangea"), 0o755),
		os.WriteFile(filepath.Join(root, "topology.yaml"), text, 0o644),
		os.Symlink(binDir, filepath.Join(root, ".pangea", "bin")))
}

// postgresSettings are the Postgres settings that pglogical requires, plus enough connections for pgbench.
var postgresSettings = []string{
	"wal_level = logical",
	"track_commit_timestamp = on",
	"shared_preload_libraries = 'pglogical'",
	"max_worker_processes = 16",
	"max_replication_slots = 16",
	"max_wal_senders = 16",
	"max_connections = 300",
}

// startAndConfigure starts and connects the mesh. It restarts the nodes once, because some settings take effect only at startup.
func (m *mesh) startAndConfigure(ctx context.Context) error {
	if err := m.startNodes(ctx); err != nil {
		return err
	}
	for name := range m.nodes {
		for _, setting := range postgresSettings {
			if err := m.exec(ctx, name, "ALTER SYSTEM SET "+setting); err != nil {
				return err
			}
		}
	}
	m.close()
	if err := m.stack.Down(ctx, discardProgress); err != nil {
		return err
	}
	if err := m.startNodes(ctx); err != nil {
		return err
	}
	if len(m.stack.Topology().Links.Listeners) > 0 {
		if err := m.stack.Start(ctx, "toxiproxy"); err != nil {
			return err
		}
	}
	return m.subscribeNodes(ctx)
}

func (m *mesh) startNodes(ctx context.Context) (err error) {
	m.nodes = map[string]*sql.DB{}
	for _, name := range m.stack.Topology().RegionNames() {
		if err := m.stack.Start(ctx, "postgres-"+name); err != nil {
			return err
		}
		if m.nodes[name], err = m.stack.OpenDatabase(name); err != nil {
			return err
		}
		m.nodes[name].SetMaxIdleConns(maxIdleConns)
		m.nodes[name].SetMaxOpenConns(maxIdleConns)
	}
	return nil
}

func (m *mesh) close() {
	for _, db := range m.nodes {
		_ = db.Close()
	}
}

func (m *mesh) exec(ctx context.Context, node, statement string, args ...any) error {
	if _, err := m.nodes[node].ExecContext(ctx, statement, args...); err != nil {
		return fmt.Errorf("node %s: %s: %w", node, statement, err)
	}
	return nil
}

// install finds a Postgres with pglogical and pgbench, and installs what is missing.
func install(ctx context.Context, logProgress func(string)) (postgres.Binaries, error) {
	bin, err := postgres.EnsureInstalled(ctx, logProgress)
	if err != nil {
		return bin, err
	}
	// Resolve the real directory, because a directory of symlinks may lack some of the programs.
	program, err := filepath.EvalSymlinks(bin.Path("postgres"))
	if err != nil {
		return bin, fmt.Errorf("find PostgreSQL's own directory: %w", err)
	}
	bin.Dir = filepath.Dir(program)
	if checkInstalled(bin) == nil {
		return bin, nil
	}
	logProgress("installing pglogical with apt-get")
	if err := apt.Install(ctx, fmt.Sprintf("postgresql-%d-pglogical", bin.Version)); err != nil {
		return bin, err
	}
	return bin, checkInstalled(bin)
}

// checkInstalled returns an error if bin lacks pgbench or pglogical. Both Debian and source builds put libraries in
// ../lib.
func checkInstalled(bin postgres.Binaries) error {
	for _, file := range []string{bin.Path("pgbench"), filepath.Join(bin.Dir, "..", "lib", "pglogical.so")} {
		if _, err := os.Stat(file); err != nil {
			return fmt.Errorf("PostgreSQL in %s has no %s: install pgbench and pglogical for it, or set PANGEA_PG_BIN to a Debian one",
				bin.Dir, filepath.Base(file))
		}
	}
	return nil
}
