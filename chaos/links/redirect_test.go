package links_test

import (
	"net"
	"testing"
	"time"

	"github.com/pangea-db/pangea/chaos/links"
	"github.com/pangea-db/pangea/region/topology"
)

// A link goes by another address, also after it was cut.
func TestNetwork_Through(t *testing.T) {
	n, topo := serve(t)
	between, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer between.Close()
	_ = between.(*net.TCPListener).SetDeadline(time.Now().Add(10 * time.Second))
	if err := n.RedirectUpstreams(t.Context(), func(topology.Link) string { return between.Addr().String() }); err != nil {
		t.Fatal(err)
	}
	if err := n.Partition(t.Context(), "us", "eu", links.BothWays, links.Refuse); err != nil {
		t.Fatal(err)
	}
	if err := n.Heal(t.Context(), "us", "eu"); err != nil {
		t.Fatal(err)
	}
	conn, err := net.Dial("tcp", topo.Address("us", "eu", topology.HTTP))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	arrived, err := between.Accept()
	if err != nil {
		t.Fatalf("nothing arrives: %v", err)
	}
	arrived.Close()
}
