package topology_test

import (
	"regexp"
	"slices"
	"testing"

	"github.com/goccy/go-yaml"

	"github.com/pangea-db/pangea/region/topology"
)

func TestTopology_AllLinks(t *testing.T) {
	links := load(t).AllLinks()
	var names []string
	for _, l := range links {
		names = append(names, l.Name())
		if l.Listen == "" || l.Upstream == "" || l.Listen == l.Upstream {
			t.Errorf("%s goes from %q to %q", l.Name(), l.Listen, l.Upstream)
		}
	}
	want := []string{
		"ap_eu_http", "ap_eu_nats", "ap_us_http", "ap_us_nats",
		"eu_ap_http", "eu_ap_nats", "eu_us_http", "eu_us_nats",
		"us_ap_http", "us_ap_nats", "us_eu_http", "us_eu_nats",
	}
	if !slices.Equal(names, want) {
		t.Errorf("got %v, want %v", names, want)
	}
	at := slices.Index(names, "eu_us_nats")
	if got, want := links[at], (topology.Link{
		Dialer: "eu", Target: "us", Protocol: topology.NATS,
		Listen: "127.0.0.1:21021", Upstream: "127.0.0.1:4201",
	}); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestTopology_Address(t *testing.T) {
	top := load(t)
	direct := *top
	direct.Links = topology.LinkProxies{}
	for _, tt := range []struct {
		name           string
		top            *topology.Topology
		dialer, target string
		protocol       topology.Protocol
		want           string
	}{
		{"across a link", top, "us", "eu", topology.HTTP, "127.0.0.1:21112"},
		{"across the link back", top, "eu", "us", topology.HTTP, "127.0.0.1:21121"},
		{"the log, across a link", top, "ap", "eu", topology.NATS, "127.0.0.1:21032"},
		{"to itself", top, "us", "us", topology.HTTP, "127.0.0.1:8101"},
		{"its own log", top, "us", "us", topology.NATS, "127.0.0.1:4201"},
		{"without links", &direct, "us", "eu", topology.HTTP, "127.0.0.1:8102"},
		{"the log, without links", &direct, "us", "eu", topology.NATS, "127.0.0.1:4202"},
		{"to nowhere", top, "us", "mars", topology.HTTP, ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			if got := tt.top.Address(tt.dialer, tt.target, tt.protocol); got != tt.want {
				t.Errorf("got %q, want %q", got, tt.want)
			}
		})
	}
	if err := direct.Validate(); err != nil {
		t.Errorf("a world without links: %v", err)
	}
}

// The witness has links to and from each region, or is dialed directly where the file gives it none.
func TestTopology_LinksOfTheWitness(t *testing.T) {
	const regions = "regions: [{name: us}, {name: eu}]\nwitness: {}\n"
	linked, err := topology.Parse("topology.yaml", []byte(regions))
	if err != nil {
		t.Fatal(err)
	}
	text, err := yaml.Marshal(linked)
	if err != nil {
		t.Fatal(err)
	}
	older := regexp.MustCompile(`(?m)^ *(witness_\w+|\w+_witness_nats):.*\n`).ReplaceAll(text, nil)
	direct, err := topology.Parse("topology.yaml", older)
	if err != nil {
		t.Fatalf("%v\n%s", err, older)
	}
	for _, tt := range []struct {
		world *topology.Topology
		links int
		at    string
	}{{linked, 8, "127.0.0.1:21010"}, {direct, 4, "127.0.0.1:4210"}} {
		if got := tt.world.Address("us", "witness", topology.NATS); got != tt.at || len(tt.world.AllLinks()) != tt.links {
			t.Errorf("us dials the witness at %s, and there are %d links; want %s and %d", got, len(tt.world.AllLinks()), tt.at, tt.links)
		}
	}
}
