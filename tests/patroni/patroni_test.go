//go:build patroni && linux

package patroni

import (
	"cmp"
	"fmt"
	"os"
	"strconv"
	"syscall"
	"testing"
	"time"

	"github.com/jedib0t/go-pretty/v6/table"

	"github.com/pangea-db/pangea/gen/measure"
)

const (
	// Pinned writes must succeed again within these times of a new primary's first commit, and of the silent loss of a machine.
	limitAfterNewPrimary = 5 * time.Second
	limitAfterSilence    = 15 * time.Second
	// maxUnpinnedGap is how long the router of eu may serve no unpinned write.
	maxUnpinnedGap = 8 * time.Second
)

func TestRegionSurvivesFailovers(t *testing.T) {
	rounds, err := strconv.Atoi(cmp.Or(os.Getenv("PANGEA_ROUNDS"), "5"))
	if err != nil || rounds < 0 {
		t.Fatal("Set PANGEA_ROUNDS to a number, such as 1.")
	}
	if os.Getenv(logsVariable) == "" {
		runInSandbox(t)
		return
	}
	enterSandbox(t)
	s := &scenario{load: startLoad(t, startWorld(t)), route: "HAProxy"}
	s.table = measure.NewTable("at", "event", "Postgres via", "promoted", "writable", "pinned writes", "since writable", "unpinned gap", "served elsewhere")
	defer func() { fmt.Fprintln(t.Output(), s.table.Render()) }()

	for range rounds {
		s.switchOver(t)
		s.killPrimary(t)
	}
	s.losePrimary(t)
	s.loseRegion(t)
	s.stopRegion(t)

	s.route = "three hosts"
	s.switchOver(t)
	s.losePrimary(t)
	s.loseRegion(t)

	s.stopAndCheck(t)
	s.awaitHealthy(t)
}

// scenario causes events in a world under load, and measures them.
type scenario struct {
	*load
	route string // how the serving process reaches its database
	table table.Writer
}

// event is a fault and its times.
type event struct {
	name     string
	began    time.Time
	promoted time.Time // when the standby became the primary; zero if the database did not fail
	writable time.Time // when the new primary could first commit
	deadline time.Time // when pinned writes must have succeeded again
}

// begin waits until the cluster can lose its primary, and returns an event that begins now.
func (s *scenario) begin(t *testing.T, name string) event {
	s.cluster.awaitHealthy(t)
	s.checkStillWaiting(t)
	t.Logf("%s %s: the primary is %s, and eu runs on %s", time.Now().Format("15:04:05.000"), name, s.cluster.primary, s.serving.machine)
	return event{name: name, began: time.Now()}
}

func (s *scenario) switchOver(t *testing.T) {
	e := s.begin(t, "switchover")
	result := make(chan error, 1)
	go func() { result <- s.cluster.switchOver() }()
	s.measureFailover(t, e)
	must(t, <-result)
}

// killPrimary kills Patroni too, which would otherwise restart its Postgres.
func (s *scenario) killPrimary(t *testing.T) {
	e := s.begin(t, "primary killed")
	s.cluster.members[s.cluster.primary].stop(syscall.SIGKILL)
	s.measureFailover(t, e)
	s.cluster.startMember(t, s.cluster.primary)
}

func (s *scenario) losePrimary(t *testing.T) {
	e := s.begin(t, "primary silent")
	e.deadline = e.began.Add(limitAfterSilence)
	s.cluster.members[s.cluster.primary].loseMachine(t)
	s.measureFailover(t, e)
	s.cluster.startMember(t, s.cluster.primary)
}

func (s *scenario) loseRegion(t *testing.T) {
	e := s.begin(t, "region silent")
	s.serving.loseMachine(t)
	s.measureTakeover(t, e)
}

func (s *scenario) stopRegion(t *testing.T) {
	e := s.begin(t, "region stopped")
	s.serving.stop(syscall.SIGTERM)
	s.measureTakeover(t, e)
}

// measureFailover measures an event that promotes the standby. If Patroni is late, that extends the deadline.
func (s *scenario) measureFailover(t *testing.T, e event) {
	e.promoted, e.writable = s.cluster.awaitNewPrimary(t)
	if deadline := e.writable.Add(limitAfterNewPrimary); deadline.After(e.deadline) {
		e.deadline = deadline
	}
	s.measure(t, e)
}

// measureTakeover measures an event that has ended the serving process, and starts a new waiting one. That one uses no
// proxy, so neither process does after two takeovers.
func (s *scenario) measureTakeover(t *testing.T, e event) {
	vacant := s.serving.machine
	s.serving, e.deadline = s.waiting, e.began.Add(limitAfterSilence)
	s.measure(t, e)
	s.waiting = startEU(t, vacant, directDSN)
}

// measure waits until the world has recovered from an event, checks the limits, and adds a row to the table. A lost
// machine must stay silent until then, because its return would reset the connections that Pangea has failed to close.
func (s *scenario) measure(t *testing.T, e event) {
	resumed := s.pinned.awaitSuccess(t, time.Now())
	s.awaitHealthy(t)
	gap, elsewhere := s.unpinned.longestGap(e.began), s.unpinned.servedElsewhere(e.began, resumed)
	outage := resumed.Sub(e.began)
	s.table.AppendRow(table.Row{
		e.began.Format(time.TimeOnly), e.name, s.route, between(e.began, e.promoted), between(e.began, e.writable),
		seconds(outage), between(e.writable, resumed), seconds(gap), elsewhere,
	})

	if resumed.After(e.deadline) {
		t.Errorf("%s: pinned writes resumed after %s, want at most %s", e.name, seconds(outage), seconds(e.deadline.Sub(e.began)))
	}
	if gap > maxUnpinnedGap {
		t.Errorf("%s: the router served no unpinned write for %s, want at most %s", e.name, seconds(gap), seconds(maxUnpinnedGap))
	}
	if elsewhere == 0 && outage > maxUnpinnedGap {
		t.Errorf("%s: no other region served the clients of eu", e.name)
	}
	if units := s.frozenUnits(t); units > 0 {
		t.Errorf("%s: %d units of stock are frozen", e.name, units)
	}
}

// between formats the length of a period, or returns "" if one of its ends is unknown.
func between(from, to time.Time) string {
	if from.IsZero() || to.IsZero() {
		return ""
	}
	return seconds(to.Sub(from))
}

func seconds(d time.Duration) string { return fmt.Sprintf("%.1f s", d.Seconds()) }
