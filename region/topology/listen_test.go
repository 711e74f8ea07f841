package topology_test

import (
	"strings"
	"testing"

	"github.com/pangea-db/pangea/region/topology"
)

// What others dial keeps its port where it is listened for, and what only this machine dials is unchanged.
func TestListen(t *testing.T) {
	world, err := topology.Parse("topology.yaml", []byte(`
regions:
  - {name: eu, listen: "::", router: "eu.example.com:8081", http: "eu.example.com:8101", nats: "eu.example.com:4201"}
witness: {listen: 10.0.0.7, http: "w.example.com:8110", nats: "w.example.com:4210"}`))
	if err != nil {
		t.Fatal(err)
	}
	here := world.Regions[0].WithListenAddresses()
	if got, want := []string{here.Router, here.HTTP, here.NATS, here.NATSMonitor}, "[::]:8081 [::]:8101 [::]:4201 127.0.0.1:8201"; strings.Join(got, " ") != want {
		t.Errorf("eu listens on %v, want %s", got, want)
	}
	if got, want := world.Witness.WithListenAddresses(), (topology.Witness{HTTP: "10.0.0.7:8110", NATS: "10.0.0.7:4210"}); got != want {
		t.Errorf("the witness listens on %v, want %v", got, want)
	}
	if got, want := world.Address("us", "eu", topology.HTTP), "eu.example.com:8101"; got != want {
		t.Errorf("others dial %s, want %s", got, want)
	}
	for _, listen := range []string{"0.0.0.0:8101", "http://10.0.0.7", "[::]"} {
		if _, err := topology.Parse("topology.yaml", []byte(`regions: [{name: eu, listen: "`+listen+`"}]`)); err == nil || !strings.Contains(err.Error(), "eu.listen") {
			t.Errorf("listen: %s: got %v, want it refused", listen, err)
		}
	}
}
