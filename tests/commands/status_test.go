package commands_test

import (
	"bytes"
	"fmt"
	"io"
	"maps"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/index"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
	"github.com/pangea-db/pangea/tests/kit/stacktest"
)

func TestStatus_FailsWhileAClockIsWrong(t *testing.T) {
	t.Parallel()
	var out bytes.Buffer
	root, s := startWorld(t, &out)
	if strings.Contains(out.String(), "get 503") {
		t.Errorf("a normal start reports refusals:\n%s", &out)
	}
	if err := s.SkewClock("eu", time.Hour); err != nil {
		t.Fatal(err)
	}
	const detail = "the clock of eu is 3600 s ahead"
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		out.Reset()
		err := run(t.Context(), &out, root, "status")
		if err == nil || !strings.Contains(out.String(), detail) || !strings.Contains(out.String(), "What to do:\n  region-eu: Remove the skew") {
			return fmt.Sprintf("status returns %v, and prints\n%s", err, &out)
		}
		if log, _ := os.ReadFile(s.LogFile("region-eu")); !bytes.Contains(log, []byte(detail)) {
			return "the region has logged no warning"
		}
		return ""
	})
	if err := run(t.Context(), io.Discard, root, "up", "--json"); err != nil {
		t.Errorf("up fails although all parts serve: %v", err)
	}
	if err := s.ResetClockSkew("eu"); err != nil {
		t.Fatal(err)
	}
	if err := run(t.Context(), t.Output(), root, "status", "--wait", "30s"); err != nil {
		t.Errorf("after the clock is corrected: %v", err)
	}

	// A folder such as /etc/pangea has only the topology, and no pid files.
	services := stacktest.RootDir(t, "us", "eu")
	stacktest.EditTopology(t, services, func(topo *topology.Topology) {
		for i, r := range s.Topology().Regions {
			r.Postgres = r.DSN()
			topo.Regions[i] = r
		}
	})
	out.Reset()
	if err := run(t.Context(), &out, services, "status", "--wait", "30s"); err != nil || !strings.Contains(out.String(), "router-eu") {
		t.Errorf("services on loopback: %v\n%s", err, &out)
	}
}

func TestUp_AddsChangesAndRemovesAnIndex(t *testing.T) {
	t.Parallel()
	var out bytes.Buffer
	root, s := startWorld(t, &out)
	before, _ := s.Pids()
	for _, field := range []string{"country", "city", ""} {
		stacktest.EditTopology(t, root, func(topo *topology.Topology) {
			topo.Indexes = nil
			if field != "" {
				topo.Indexes = topology.Indexes{{Name: "places", Class: region.Prefs, Fields: []index.Field{{Name: field}}}}
			}
		})
		if err := run(t.Context(), io.Discard, root, "up"); err != nil {
			t.Fatal(err)
		}
		want := len(s.Topology().Regions)
		if field == "" {
			want = 0
		}
		ready := regexp.MustCompile(`places\W+(us|eu)\W+prefs\W+` + field + `\W+ready`)
		regiontest.Eventually(t, regiontest.Timeout, func() string {
			out.Reset()
			err := run(t.Context(), &out, root, "status")
			if err != nil || len(ready.FindAllString(out.String(), -1)) != want || strings.Count(out.String(), "places") != want {
				return fmt.Sprintf("with an index by %q, status returns %v, and prints\n%s", field, err, &out)
			}
			return ""
		})
	}
	if after, err := s.Pids(); err != nil || !maps.Equal(before, after) {
		t.Errorf("the processes were %v, and are %v, %v", before, after, err)
	}
}
