//go:build guide

package guide

import (
	"regexp"
	"slices"
	"strings"
	"testing"
)

// night types the section in a world that is well, and again after the region eu was killed.
func (w *world) night(t *testing.T) {
	eu, blocks := w.host("eu"), w.section(t, "In the night")
	const ignoreLoss = "export PANGEA_STATUS_IGNORE=lost-writes\n" // The restores of this test were within the last hour.
	blocks[0].script = ignoreLoss + blocks[0].script
	says(t, w.typeBlock(t, blocks[0])+w.typeBlock(t, blocks[1]), "agreed on by ap, eu, us", "online", "listening")
	w.traced(t, w.typeBlock(t, blocks[2]), "eu", "ap")
	says(t, eu.run(t, ignoreLoss+"for c in status verify 'world show' 'drain ap' 'drain --undo ap'; do pangea --root /etc/pangea $c; done"), "region-ap", "ap is drained")
	w.notForThisWorld(t)

	eu.run(t, "kill -KILL $(cat /run/units/pangea-region@eu.service)")
	w.awaitPrometheus(t, `ALERTS{alertname="PangeaRegionDown", alertstate="firing"}`, `region="eu"`)
	said, _ := w.typeOn(t, w.desk, blocks[0].script)
	t.Logf("the workstation shows:\n%s", said)
	says(t, said, "connection refused", "cannot reach eu", "sends its clients to us", "eu does not respond", "PangeaRegionDown")
	said, _ = w.typeOn(t, eu, blocks[1].script)
	says(t, said, "inactive")
	w.traced(t, w.typeBlock(t, blocks[2]), "ap")
	w.work(t, "night", "us", "ap")

	eu.run(t, "systemctl start postgresql pangea-region@eu pangea-router@eu")
	w.atDesk(t, "pangea status --wait 2m")
	w.serves(t, "morning")
}

// notForThisWorld types the commands that are for a world on one machine. They say what to do instead, and change nothing.
func (w *world) notForThisWorld(t *testing.T) {
	before := w.desk.read(t, folder+"topology.yaml")
	for command, advice := range map[string]string{
		"up": "systemctl", "down": "systemctl", "clean": "systemctl", "logs eu": "journalctl", "psql eu": "on its own machine",
		"world add sa": "by hand", "world recover eu": "by hand",
	} {
		says(t, w.atDesk(t, "! pangea "+command), advice)
	}
	if w.desk.read(t, folder+"topology.yaml") != before {
		t.Error("topology.yaml was changed")
	}
}

// traced checks the way of the write that the section sends to us: it has reached these peers, and no other.
func (w *world) traced(t *testing.T, said string, peers ...string) {
	t.Helper()
	w.want.add("counter/probe", 1)
	var way []string
	for _, line := range regexp.MustCompile(`(?m) INF (\S+ (?:routed|committed|shipped|merged)) `).FindAllStringSubmatch(said, -1) {
		way = append(way, line[1])
	}
	want := []string{"router-us routed", "region-us committed", "region-us shipped"}
	slices.Sort(way[min(len(want), len(way)):]) // the peers merge in any order
	for _, peer := range slices.Sorted(slices.Values(peers)) {
		want = append(want, "region-"+peer+" merged")
	}
	t.Logf("the way of a write:\n%s", said)
	if !slices.Equal(way, want) {
		t.Errorf("want the lines %s", strings.Join(want, ", "))
	}
}
