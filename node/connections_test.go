package node_test

import (
	"fmt"
	"testing"

	"github.com/pangea-db/pangea/node"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// worldWithRoles returns a stopped world of one region. Its database belongs to the role owner, of which clone is a
// member. The region logs in as *user.
func worldWithRoles(t *testing.T, user *string) (w *regiontest.World, owner, clone string) {
	t.Helper()
	w = regiontest.New(t, regiontest.Options{Regions: []string{"us"}, ManualStart: true, AdjustConfig: func(c *node.Config) {
		c.DSN, c.LogEntriesPerPartition = regiontest.NewDBProxy(t, c.DSN).DSN+" pool_max_conn_lifetime=1s user="+*user, 4
	}})
	database := w.DatabaseName("us")
	owner, clone = database+"_owner", database+"_clone"
	w.Exec(t, "us", database, fmt.Sprintf("create role %s login; create role %s login in role %[1]s; alter database %[3]s owner to %[1]s", owner, clone, database))
	*user = owner
	return w, owner, clone
}

func TestDatabase_ARegionThatCannotConnectIsNotReady(t *testing.T) {
	t.Parallel()
	w, owner, _ := worldWithRoles(t, new(string))
	w.Start(t, "us")
	w.Exec(t, "us", w.DatabaseName("us"), "alter role "+owner+" nologin")
	waitForText(t, w.URL("us", ""), "/readyz", "not permitted to log in")
	waitForText(t, w.URL("us", ""), "/status", `"connections"`)
	waitForText(t, w.URL("us", ""), "/metrics", "pangea_database_refuses_connections 1")
	w.Exec(t, "us", w.DatabaseName("us"), "alter role "+owner+" login")
	w.WaitReady(t, "us")
	waitForText(t, w.URL("us", ""), "/metrics", "pangea_database_refuses_connections 0")
}

func TestDatabase_TwoRolesTakeTurns(t *testing.T) {
	t.Parallel()
	var user string
	w, owner, clone := worldWithRoles(t, &user)
	for _, user = range []string{owner, clone, owner} {
		if user == clone { // Older releases leave tables to the role that has created them.
			w.Exec(t, "us", w.DatabaseName("us"), "alter table entry_us owner to "+clone)
		}
		w.Start(t, "us")
		for range 6 {
			w.OK(t, "us", "POST", "/counter/a/incr", "")
		}
		w.Stop(t, "us")
		if n := w.QueryInt(t, "us", "select count(*) from pg_class where relowner = $1::text::regrole", clone); n > 0 {
			t.Fatalf("%d relations belong to the second role", n)
		}
	}
}
