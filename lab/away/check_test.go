package away

import (
	"path/filepath"
	"testing"
	"time"

	"github.com/pangea-db/pangea/chaos/links"
	"github.com/pangea-db/pangea/gen"
	"github.com/pangea-db/pangea/gen/audit"
	"github.com/pangea-db/pangea/gen/history"
	"github.com/pangea-db/pangea/gen/workload"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// stage is three real regions, and what is recorded of them.
type stage struct {
	*regiontest.World
	t         *testing.T
	recording *gen.Recording
	dir       string
	load      gen.Config
}

func newStage(t *testing.T) *stage {
	s := &stage{World: regiontest.New(t, regiontest.Options{}), t: t, dir: filepath.Join(t.TempDir(), "run")}
	mix, err := workload.ParseMix(workload.DefaultMix)
	if err != nil {
		t.Fatal(err)
	}
	s.load = gen.Config{
		Workload:     workload.Config{Seed: 1, KeysPerClass: 200, ZipfExponent: 1.1, Mix: mix, ReadPercent: 30, KeyPrefix: "loss-"},
		OpsPerSecond: 300, Duration: time.Second, Targets: gen.RegionEndpoints(s.Topology), Regions: gen.RegionEndpoints(s.Topology),
	}
	if s.recording, err = gen.StartRecording(s.dir, s.load); err != nil {
		t.Fatal(err)
	}
	return s
}

func (s *stage) write(at ...gen.Endpoint) {
	s.t.Helper()
	cfg := s.load
	cfg.Workload.Seed++
	s.load.Workload.Seed++
	if len(at) > 0 {
		cfg.Targets = at
	}
	load, err := gen.New(cfg)
	if err != nil {
		s.t.Fatal(err)
	}
	if result := s.recording.Run(s.t.Context(), load); result.Report.Total.SuccessCount == 0 {
		s.t.Fatal("no write was acknowledged")
	}
}

// check compares the history, changed or not, with the regions.
func (s *stage) check(h *history.History) *audit.Report {
	s.t.Helper()
	state, err := audit.ReadFinalState(s.t.Context(), audit.Config{History: h, Regions: gen.RegionEndpoints(s.Topology), ConvergenceTimeout: time.Minute})
	if err != nil {
		s.t.Fatal(err)
	}
	report, err := audit.Check(h, state, nil)
	if err != nil {
		s.t.Fatal(err)
	}
	return report
}

// What only a destroyed region had may be gone, and is counted. Had a peer stored it, that would
// be a violation.
func TestCheck_PermitsOnlyWritesLostWithTheDisks(t *testing.T) {
	s := newStage(t)
	s.write()
	s.WaitConverged(t)
	for _, other := range []string{"us", "ap"} {
		s.CutLink(t, "eu", other, links.BothWays, links.Refuse)
	}
	s.write(gen.RegionEndpoints(s.Topology)[1])
	s.Destroy(t, "eu")
	s.HealAll(t)
	s.Start(t, "eu")
	s.WaitReady(t, "eu")
	s.write()
	if err := s.recording.Close(); err != nil {
		t.Fatal(err)
	}
	h, err := history.Read(s.dir)
	if err != nil {
		t.Fatal(err)
	}
	report := s.check(h)
	if report.NumViolations() > 0 || len(report.LostWrites) < 100 {
		report.Print(t.Output())
		t.Fatalf("%d violations, and %d writes are gone; want those of a second, and no violation", report.NumViolations(), len(report.LostWrites))
	}
	for _, g := range report.LostWrites {
		if g.ServedBy != "eu" || g.AgeAtLoss < 0 || g.AgeAtLoss > 2*time.Second {
			t.Errorf("gone is %+v", g)
		}
	}
	for i := range h.Records {
		h.Records[i].AckLevel = ackPeer
	}
	if report := s.check(h); report.NumViolations() < 100 || len(report.LostWrites) > 0 {
		t.Errorf("had a peer stored them: %d violations, %d permitted anomalies", report.NumViolations(), len(report.LostWrites))
	}
}
