package command_test

import (
	"net"
	"strings"
	"testing"

	"github.com/pangea-db/pangea/cmd/toxiproxy/command"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/tests/kit/linktest"
)

func TestCheck_FailsOnceTheServerHasStopped(t *testing.T) {
	server, err := linktest.Serve(t.Context(), &topology.Topology{Links: topology.LinkProxies{ToxiproxyAPI: "127.0.0.1:0"}})
	if err != nil {
		t.Fatal(err)
	}
	host, port, _ := net.SplitHostPort(server.Topology().Links.ToxiproxyAPI)
	args := []string{"toxiproxy", "-check", "-host", host, "-port", port}
	if err := command.New().Run(t.Context(), args); err != nil {
		t.Errorf("the check of a running server failed: %v", err)
	}
	if err := server.Close(); err != nil {
		t.Fatal(err)
	}
	if err := command.New().Run(t.Context(), args); err == nil || !strings.Contains(err.Error(), "is not ready") {
		t.Errorf("got %v, want an error that says it is not ready", err)
	}
}
