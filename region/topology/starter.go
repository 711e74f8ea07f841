package topology

import (
	"fmt"
	"strings"
)

// StarterFile returns the content of a new topology.yaml, with commented examples of common settings. The regions
// default to us, eu and ap. portOffset is added to all loopback ports. The arguments are not validated.
func StarterFile(ports int, names ...string) []byte {
	if len(names) == 0 {
		names = []string{"us", "eu", "ap"}
	}
	var b strings.Builder
	b.WriteString("# The world of this folder. A region needs a name only: all else has defaults.\nregions:\n")
	for _, name := range names {
		fmt.Fprintf(&b, "  - name: %s\n", name)
	}
	last := names[len(names)-1]
	b.WriteString("    # postgres: postgres://pangea:secret@db.example.com/pangea   # a database of your own, for " + last + "\n")
	if ports != 0 {
		fmt.Fprintf(&b, "\nports: %d   # added to every port on this machine, so that two worlds run side by side\n", ports)
	}
	b.WriteString("\n# To use a line below, or the one for postgres, delete its first # and the space after that.\n")
	for _, e := range exampleSettings(names) {
		fmt.Fprintf(&b, "# %-33s # %s\n", e.line, e.comment)
	}
	return []byte(b.String())
}

type exampleSetting struct{ line, comment string }

func exampleSettings(names []string) []exampleSetting {
	all := []exampleSetting{
		{"retention: {peer_age: 72h}", "a region away for longer starts anew, from a copy of another"},
		{"router: {policy: measured}", "clients go where responses are fastest, not where rtt is least"},
		{"clock: {skew: {" + names[0] + ": -200ms}}", "an experiment: the clock of " + names[0] + " is late"},
		{"guards: {readiness: false}", "an experiment: a region that returns serves before it has caught up"},
	}
	if len(names) == 1 {
		return all // A single region has no round-trip time.
	}
	rtt := exampleSetting{"rtt: {" + names[0] + "-" + names[1] + ": 30ms}", "the round trip between two regions"}
	return append([]exampleSetting{rtt}, all...)
}
