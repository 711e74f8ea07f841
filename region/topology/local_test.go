package topology_test

import (
	"strings"
	"testing"

	"github.com/pangea-db/pangea/region/topology"
)

func TestLoad_LinksOnlyWhereNoAddressIsNamed(t *testing.T) {
	for _, tt := range []struct {
		name, region string
		linked       bool
	}{
		{"names alone", "{name: us}", true},
		{"its router's", "{name: us, router: '127.0.0.1:7000'}", true},
		{"its database's", "{name: us, postgres: 'postgres://me@db/pangea'}", true},
		{"its own", "{name: us, http: '127.0.0.1:7000'}", false},
		{"its log's", "{name: us, nats: '127.0.0.1:7000'}", false},
	} {
		t.Run(tt.name, func(t *testing.T) {
			top := mustLoad(t, "regions: ["+tt.region+", {name: eu}]")
			if got := len(top.Links.Listeners) > 0; got != tt.linked {
				t.Errorf("links: %v, want them: %v", top.Links, tt.linked)
			}
		})
	}
}

// Each server of a cluster has a default link, and the region no server of its own.
func TestLoad_LinksToACluster(t *testing.T) {
	top := mustLoad(t, short+`nats: {url: {eu: "nats://n1:4222,n2:4222,n3:4222"}}`)
	if eu := top.Regions[1]; eu.NATS != "" || eu.NATSMonitor != "" {
		t.Errorf("eu embeds a server: %+v", eu)
	}
	if got, want := top.Address("us", "eu", topology.NATS), "nats://127.0.0.1:21012,nats://127.0.0.1:21212,nats://127.0.0.1:21312"; got != want {
		t.Errorf("us reaches eu at %s, want %s", got, want)
	}
}

func TestLoad_NineRegionsHaveDefaultPorts(t *testing.T) {
	names := strings.Fields("a b c d e f g h i")
	if got, want := mustLoad(t, regions(names...)).Address("i", "h", topology.HTTP), "127.0.0.1:21198"; got != want {
		t.Errorf("i reaches h at %s, want %s", got, want)
	}
	_, err := topology.Load(write(t, regions(append(names, "j")...)))
	if want := "write j.router, j.http, j.nats, j.monitor, j.postgres, each as host:port"; err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got %v, want %q", err, want)
	}
	whole := "regions: [{name: " + strings.Join(names, "}, {name: ") +
		"}, {name: j, router: 'localhost:1', http: 'localhost:2', nats: 'localhost:3', monitor: 'localhost:4', postgres: 'localhost:5'}]"
	if got, want := mustLoad(t, whole).Address("j", "a", topology.HTTP), "127.0.0.1:8101"; got != want {
		t.Errorf("j reaches a at %s, want %s", got, want)
	}
}

// A region elsewhere cannot reach 127.0.0.1 here, so that is no default beside it.
func TestLoad_AsksForAddressesBesideARegionElsewhere(t *testing.T) {
	_, err := topology.Load(write(t, "regions: [{name: us, http: 'us.example:8101', nats: 'us.example:4201'}, {name: eu}]"))
	if want := "eu.http is missing: us.http is not on this machine"; err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got %v, want %q", err, want)
	}
	top := mustLoad(t, `regions:
  - {name: us, http: 'us.example:8101', nats: 'us.example:4201'}
  - {name: eu, http: 'eu.example:8101', nats: 'eu.example:4201'}`)
	if eu := top.Regions[1]; eu.Postgres != "127.0.0.1:5402" || eu.Router != "127.0.0.1:8082" {
		t.Errorf("got %+v, want a router and a database beside the region", eu)
	}
}
