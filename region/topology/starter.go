package topology

import (
	"fmt"
	"strings"
)

// StarterFile returns the content of a new topology.yaml, with commented examples of common settings. The regions
// default to us, eu and ap. portOffset is added to all loopback ports. The arguments are not validated.
func StarterFile(portOffset int, regionNames ...string) []byte {
	if len(regionNames) == 0 {
		regionNames = []string{"us", "eu", "ap"}
	}
	var b strings.Builder
	b.WriteString("# The world of this folder. A region needs a name only: all else has defaults.\nregions:\n")
	for _, name := range regionNames {
		fmt.Fprintf(&b, "  - name: %s\n", name)
	}
	last := regionNames[len(regionNames)-1]
	b.WriteString("    # postgres: postgres://pangea:secret@db.example.com/pangea   # a database of your own, for " + last + "\n")
	if portOffset != 0 {
		fmt.Fprintf(&b, "\nports: %d   # added to every port on this machine, so that two worlds run side by side\n", portOffset)
	}
	b.WriteString("\n# To use a line below, or the one for postgres, delete its first # and the space after that.\n")
	for _, e := range exampleSettings(regionNames) {
		fmt.Fprintf(&b, "# %-33s # %s\n", e.line, e.comment)
	}
	return []byte(b.String())
}

type exampleSetting struct{ line, comment string }

func exampleSettings(regionNames []string) []exampleSetting {
	all := []exampleSetting{
		{"retention: {peer_age: 72h}", "a region away for longer starts anew, from a copy of another"},
		{"router: {policy: measured}", "clients go where responses are fastest, not where rtt is least"},
		{"clock: {skew: {" + regionNames[0] + ": -200ms}}", "an experiment: the clock of " + regionNames[0] + " is late"},
		{"guards: {readiness: false}", "an experiment: a region that returns serves before it has caught up"},
	}
	if len(regionNames) == 1 {
		return all // A single region has no round-trip time.
	}
	rtt := exampleSetting{"rtt: {" + regionNames[0] + "-" + regionNames[1] + ": 30ms}", "the round trip between two regions"}
	return append([]exampleSetting{rtt}, all...)
}
