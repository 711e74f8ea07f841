//go:build patroni && linux

package patroni

import (
	"context"
	"fmt"
	"net"
	"testing"
	"time"

	"github.com/pangea-db/pangea/gen"
	"github.com/pangea-db/pangea/gen/client"
	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/local/postgres"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/topology"
)

// eu is the index in the topology of the region whose database and machines fail.
const eu = 1

// world is three regions with their routers. The region eu has a Patroni cluster, and two processes.
type world struct {
	topology         *topology.Topology
	regions          client.Group
	cluster          *cluster
	serving, waiting *process // the processes of eu
}

func startWorld(t *testing.T) *world {
	sh(t, "pangea cert")
	w := &world{cluster: startCluster(t)}
	var err error
	w.topology, err = topology.Load("topology.yaml")
	must(t, err)
	w.regions, err = gen.NewClients(gen.RegionEndpoints(w.topology), 15*time.Second)
	must(t, err)

	start(t, "main", "haproxy-region", "haproxy", "-db", "-f", "haproxy-region.cfg")
	startOtherRegions(t)
	w.serving = startEU(t, "eu1", proxyDSN)
	for _, name := range w.topology.RegionNames() {
		start(t, "main", "router-"+name, "pangea", "router", "--region", name)
	}
	w.awaitHealthy(t)
	w.waiting = startEU(t, "eu2", proxyDSN)
	return w
}

// startOtherRegions starts us and ap, which share a Postgres that does not fail.
func startOtherRegions(t *testing.T) {
	database, err := postgres.StartTemporary(t.Context(), "")
	must(t, err)
	t.Cleanup(func() { must(t, database.Close()) })
	for _, name := range []string{"us", "ap"} {
		must(t, database.CreateDatabase(t.Context(), name))
		start(t, "main", name, "pangea", "region", "--region", name, "--data", t.TempDir(), "--postgres", database.DSN(name))
	}
}

// startEU starts a process of eu with an empty directory.
func startEU(t *testing.T, machine, dsn string) *process {
	reconnectMachine(t, machine)
	return start(t, machine, machine, "pangea", "region", "--region", "eu", "--data", t.TempDir(), "--postgres", dsn, "--wait-for-lock")
}

// awaitHealthy waits until `pangea status` passes, each region's writes reach all others, and the router of eu sends
// its clients to eu.
func (w *world) awaitHealthy(t *testing.T) {
	t.Helper()
	sh(t, "pangea status --wait 1m")
	eventually(t, func(context.Context) error { return w.checkLoops() })
	write := request.AddToCounter("healthy", 1)
	write.Ack = "all"
	for _, r := range w.regions {
		eventually(t, func(context.Context) error {
			_, err := r.Call(write)
			return err
		})
	}
	router := newClient(t, gen.RouterEndpoints(w.topology)[eu])
	defer router.Close()
	eventually(t, func(context.Context) error {
		if response, err := router.Do(request.Read("counter", "healthy"), nil); err != nil || response.ServedBy == "eu" {
			return err
		}
		return fmt.Errorf("the router of eu has not returned to its region on %s", w.serving.machine)
	})
}

// checkLoops returns an error if a background loop of eu hangs or fails. `pangea status` shows that only after 30 s.
func (w *world) checkLoops() error {
	var status region.Status
	err := w.regions[eu].Get("/status", &status)
	for _, loop := range status.Loops {
		if loop.SecondsWithoutProgress > 3 {
			return fmt.Errorf("a loop of eu makes no progress: %+v", loop)
		}
	}
	return err
}

// checkStillWaiting ends the test if the waiting process has opened a port.
func (w *world) checkStillWaiting(t *testing.T) {
	t.Helper()
	for _, port := range []string{"8102", "4202"} {
		if conn, err := net.DialTimeout("tcp", net.JoinHostPort(w.waiting.machine, port), waitLimit); err == nil {
			conn.Close()
			t.Fatalf("The process on %s has opened port %s, but should wait for the one on %s.", w.waiting.machine, port, w.serving.machine)
		}
	}
}
