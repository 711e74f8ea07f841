package topology_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/goccy/go-yaml"

	"github.com/pangea-db/pangea/region/topology"
)

// A loaded world that is written and loaded again is the same: its ports are not moved twice.
func TestLoad_WhatWasLoadedAndWritten(t *testing.T) {
	for n := range 9 {
		names := strings.Split("us eu ap d e f g h i", " ")[:n+1]
		for _, ports := range []int{0, 10000} {
			want := mustLoad(t, fmt.Sprintf("%sports: %d", regions(names...), ports))
			if got, want := want.Regions[n].Router, fmt.Sprintf("127.0.0.1:%d", 8081+n+ports); got != want {
				t.Errorf("the last router is on %s, want %s", got, want)
			}
			text, err := yaml.Marshal(want)
			if err != nil {
				t.Fatal(err)
			}
			same(t, mustLoad(t, string(text)), want)
		}
	}
}

// Every port on this machine moves, and no other.
func TestLoad_MovesPorts(t *testing.T) {
	top := mustLoad(t, `regions:
  - {name: us, router: 'localhost:7001', postgres: 'postgres://me@127.0.0.1:5432/pangea'}
  - {name: eu, router: '[::1]:7002', postgres: 'db.example:5432'}
  - {name: ap, postgres: 'localhost:5432/pangea?sslmode=disable'}
nats: {url: {eu: 'nats://127.0.0.1:4222'}}
links: {listeners: {us_eu_http: '127.0.0.1:7003'}}
ports: 1000`)
	us, eu := top.Regions[0], top.Regions[1]
	for _, tt := range []struct{ name, got, want string }{
		{"written", us.Router, "localhost:8001"},
		{"IPv6", eu.Router, "[::1]:8002"},
		{"default", us.HTTP, "127.0.0.1:9101"},
		{"connection string", us.Postgres, "postgres://me@127.0.0.1:5432/pangea"},
		{"half a connection string", top.Regions[2].Postgres, "localhost:5432/pangea?sslmode=disable"},
		{"database elsewhere", eu.Postgres, "db.example:5432"},
		{"API of the links", top.Links.ToxiproxyAPI, "127.0.0.1:9474"},
		{"written link", top.Links.Listeners["us_eu_http"], "127.0.0.1:8003"},
		{"default link", top.Links.Listeners["eu_us_http"], "127.0.0.1:22121"},
		{"cluster", top.NATS.URL["eu"], "nats://127.0.0.1:4222"},
	} {
		if tt.got != tt.want {
			t.Errorf("%s: got %s, want %s", tt.name, tt.got, tt.want)
		}
	}
}

func TestLoad_KeepsPortsInRange(t *testing.T) {
	mustLoad(t, short+"ports: 44403")
	mustLoad(t, short+"ports: -4200")
	for text, want := range map[string]string{
		"ports: 44404": "ports is 44404, want -4200 to 44403",
		"ports: -4201": "ports is -4201, want -4200 to 44403",
		"ports: many":  "a setting of type int",
	} {
		if _, err := topology.Load(write(t, short+text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", text, err, want)
		}
	}
	_, err := topology.Load(write(t, "regions: [{name: us, router: 'localhost:http'}]\nports: 1"))
	if want := `us.router: write "http" as a number`; err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got %v, want %q", err, want)
	}
}
