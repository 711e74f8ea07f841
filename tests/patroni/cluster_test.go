//go:build patroni && linux

package patroni

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/internal/request"
)

// The two ways in which a region can reach the cluster's primary.
const (
	proxyDSN  = "postgres://pangea:test@main:5000/eu"
	directDSN = "postgres://pangea:test@db1,db2,db3/eu"
)

// cluster is a Patroni cluster of three members, each on the machine of its name.
type cluster struct {
	members          map[string]*process
	primary, standby string // the primary and its synchronous standby, as awaitHealthy last found them
}

// startCluster starts etcd, Patroni and HAProxy, and creates a database whose owner has no other privileges.
func startCluster(t *testing.T) *cluster {
	start(t, "main", "etcd", "etcd", "--data-dir", "etcd", "--listen-client-urls", "http://0.0.0.0:2379", "--advertise-client-urls", "http://main:2379")
	eventually(t, func(ctx context.Context) error {
		return request.GetJSON(ctx, http.DefaultClient, "http://main:2379", "/health", new(any))
	})
	c := &cluster{members: map[string]*process{}}
	for _, name := range []string{"db1", "db2", "db3"} {
		c.startMember(t, name)
	}
	c.awaitHealthy(t)
	start(t, "main", "haproxy-postgres", "haproxy", "-db", "-f", "haproxy-postgres.cfg")
	sh(t, `psql $1 -c "create user pangea password 'test'" -c 'create database eu owner pangea'`, superuserDSN(c.primary))
	return c
}

func superuserDSN(member string) string { return "postgres://postgres:test@" + member + "/postgres" }

// startMember starts Patroni on a machine. It removes the old lock file, because a new namespace reuses its PID.
// A shell is process 1, so that Patroni behaves as on a host and not as in a container.
func (c *cluster) startMember(t *testing.T, name string) {
	reconnectMachine(t, name)
	sh(t, `install -d -o nobody $1; rm -f $1/data/postmaster.pid`, name)
	home := scratch + "/" + name
	c.members[name] = start(t, name, name, "env", "HOME="+home, "PATRONI_NAME="+name, "PATRONI_POSTGRESQL_DATA_DIR="+home+"/data",
		"PATRONI_RESTAPI_CONNECT_ADDRESS="+name+":8008", "PATRONI_POSTGRESQL_CONNECT_ADDRESS="+name+":5432",
		"setpriv", "--reuid", "nobody", "--regid", "65534", "--clear-groups", "bash", "-c", "patroni patroni.yml; exit")
}

// awaitHealthy waits until both standbys stream from the primary, and Patroni and Postgres agree which is synchronous.
func (c *cluster) awaitHealthy(t *testing.T) {
	t.Helper()
	eventually(t, func(ctx context.Context) error {
		if err := c.readRoles(ctx); err != nil {
			return err
		}
		return c.checkReplication(ctx)
	})
}

func (c *cluster) readRoles(ctx context.Context) error {
	var view struct {
		Members []struct{ Name, Role string }
	}
	if err := request.GetJSON(ctx, http.DefaultClient, "http://db1:8008", "/cluster", &view); err != nil {
		return err
	}
	byRole := map[string]string{}
	for _, m := range view.Members {
		byRole[m.Role] = m.Name
	}
	if c.primary, c.standby = byRole["leader"], byRole["sync_standby"]; c.primary == "" || c.standby == "" {
		return fmt.Errorf("the members are %v, want a leader and a synchronous standby", view.Members)
	}
	return nil
}

func (c *cluster) checkReplication(ctx context.Context) error {
	var view struct {
		Replication []struct {
			Name      string `json:"application_name"`
			SyncState string `json:"sync_state"`
			State     string
		}
	}
	if err := request.GetJSON(ctx, http.DefaultClient, "http://"+c.primary+":8008", "/primary", &view); err != nil {
		return err
	}
	healthy := 0
	for _, r := range view.Replication {
		if r.State == "streaming" && (r.SyncState == "sync") == (r.Name == c.standby) {
			healthy++
		}
	}
	if healthy != 2 {
		return fmt.Errorf("%s replicates to %v, want two standbys, of which %s is synchronous", c.primary, view.Replication, c.standby)
	}
	return nil
}

// switchOver asks Patroni to promote the synchronous standby, and waits for the result.
func (c *cluster) switchOver() error {
	body := fmt.Sprintf(`{"leader": %q, "candidate": %q}`, c.primary, c.standby)
	client := http.Client{Timeout: waitLimit}
	response, err := client.Post("http://"+c.primary+":8008/switchover", "application/json", strings.NewReader(body))
	if err != nil {
		return err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("switch over: %s: %s", response.Status, text)
	}
	return err
}

// awaitNewPrimary returns when the synchronous standby has ended its recovery, and when it could first commit. For a
// commit, Patroni must have made the other standby follow it.
func (c *cluster) awaitNewPrimary(t *testing.T) (promoted, writable time.Time) {
	t.Helper()
	conn, err := pgx.Connect(t.Context(), superuserDSN(c.standby)+"?connect_timeout=30")
	must(t, err)
	defer conn.Close(t.Context())
	eventually(t, func(ctx context.Context) error {
		var recovering bool
		if err := conn.QueryRow(ctx, "select pg_is_in_recovery()").Scan(&recovering); err != nil || !recovering {
			return err
		}
		return fmt.Errorf("%s is still a standby", c.standby)
	})
	promoted = time.Now()
	eventually(t, func(ctx context.Context) error {
		_, err := conn.Exec(ctx, "create table probe (); drop table probe")
		return err
	})
	return promoted, time.Now()
}
