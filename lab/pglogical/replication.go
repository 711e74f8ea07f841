package pglogical

import (
	"context"
	"fmt"
	"net"
	"time"

	"github.com/pangea-db/pangea/lab/experiment"
	"github.com/pangea-db/pangea/local/postgres"
	"github.com/pangea-db/pangea/region/topology"
)

// schema creates a profile table like Pangea's, without the replication metadata. Conflict logging is off, because with
// hot keys nearly every write conflicts.
var schema = []string{
	"ALTER SYSTEM SET pglogical.conflict_resolution = 'last_update_wins'",
	"ALTER SYSTEM SET pglogical.conflict_log_level = 'debug1'",
	"SELECT pg_reload_conf()",
	"CREATE EXTENSION pglogical",
	"CREATE TABLE profile (key text PRIMARY KEY, value text NOT NULL) WITH (fillfactor = 80)",
}

// subscribeNodes makes every node a provider, and subscribes each node to all other nodes.
func (m *mesh) subscribeNodes(ctx context.Context) error {
	world := m.stack.Topology()
	for _, r := range world.Regions {
		for _, statement := range schema {
			if err := m.exec(ctx, r.Name, statement); err != nil {
				return err
			}
		}
		if err := m.exec(ctx, r.Name, `SELECT pglogical.create_node(node_name := $1, dsn := $2)`, r.Name, dsnFor(r.Postgres)); err != nil {
			return err
		}
		if err := m.exec(ctx, r.Name, `SELECT pglogical.replication_set_add_table('default', 'profile')`); err != nil {
			return err
		}
	}
	for _, name := range world.RegionNames() {
		for _, provider := range world.Peers(name) {
			// Disable forwarding: each node receives rows directly from their origin.
			err := m.exec(ctx, name, `SELECT pglogical.create_subscription(subscription_name := $1, provider_dsn := $2,
				synchronize_structure := false, synchronize_data := false, forward_origins := '{}')`,
				name+"_"+provider, dsnFor(world.Address(name, provider, topology.NATS)))
			if err != nil {
				return err
			}
		}
	}
	return m.awaitSubscriptions(ctx)
}

// dsnFor returns the connection string for the database at address.
func dsnFor(address string) string {
	host, port, _ := net.SplitHostPort(address) // cannot fail: the address comes from a validated topology
	return fmt.Sprintf("host=%s port=%s user=%s dbname=%s", host, port, postgres.User, postgres.User)
}

// awaitSubscriptions waits until every subscription has delivered a row. Writes must wait for that, because the
// subscriptions do not copy existing rows.
func (m *mesh) awaitSubscriptions(ctx context.Context) error {
	const status = `SELECT count(*) FROM pglogical.show_subscription_status() WHERE status = 'replicating'`
	err := experiment.PollUntil(ctx, time.Minute, 100*time.Millisecond, func() (bool, error) {
		all := true
		for _, db := range m.nodes {
			var n int
			if err := db.QueryRowContext(ctx, status).Scan(&n); err != nil {
				return false, err
			}
			all = all && n == len(m.nodes)-1
		}
		return all, nil
	})
	if err == nil {
		err = awaitReplication(ctx, m, m.stack.Topology().RegionNames())
	}
	if err != nil {
		return fmt.Errorf("the mesh does not replicate: %w", err)
	}
	return nil
}
