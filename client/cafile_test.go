package client_test

import (
	"context"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/client"
	"github.com/pangea-db/pangea/node"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/region/trust"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
	"github.com/pangea-db/pangea/tests/kit/trusttest"
)

func TestCAFile_AppliesToNewAndOpenConnections(t *testing.T) {
	t.Parallel()
	var world *topology.Topology
	regiontest.New(t, regiontest.Options{Regions: []string{"us"}, AdjustConfig: func(c *node.Config) {
		world = trusttest.WithTLS(t, c.Topology)
		world.Insecure, c.Topology = true, world
	}})
	file := trust.AuthorityFile(trusttest.WithTLS(t, world).TrustPath)
	watching, stop := context.WithTimeout(t.Context(), time.Minute)
	defer stop()
	c, err := client.New(client.Config{
		Addresses: []string{"https://" + world.Regions[0].HTTP}, CAFile: file, Token: trusttest.Token(t, world, trust.RoleWriter),
		Observe: func(_ context.Context, a client.Attempt) {
			if a.Class == "changes" && a.Err != nil && strings.Contains(a.Err.Error(), "unknown authority") {
				stop()
			}
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	right, _ := os.ReadFile(trust.AuthorityFile(world.TrustPath))
	wrong := trusttest.ReplaceFile(t, file, string(right))
	s, _ := c.Session("")
	if _, err := s.Add(t.Context(), "a", 1); err != nil {
		t.Fatalf("after the authority was added: %v", err)
	}
	for range s.Watch(watching) {
		trusttest.ReplaceFile(t, file, wrong)
	}
	brief, cancel := context.WithTimeout(t.Context(), 300*time.Millisecond)
	defer cancel()
	if _, err := s.Add(brief, "a", 1); err == nil || watching.Err() != context.Canceled {
		t.Errorf("after the authority was removed, a write ends with %v, and the feed with %v", err, watching.Err())
	}
}
