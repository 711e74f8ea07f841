package client

import (
	"strconv"
	"testing"
)

// What is under way is remembered, and what was used last, however many writes come meanwhile.
func TestNamed_RemembersTheLastOnes(t *testing.T) {
	var n named
	made := place{region: "us", endpoint: newEndpoint("http://us")}
	use := func(name string) {
		n.begin(name).at = made
		n.end(name)
	}
	use("repeated")
	long := n.begin("long")
	for i := range 3 * maxNamed {
		use(strconv.Itoa(i))
		if i%(maxNamed/2) == 0 {
			use("repeated")
		}
	}
	long.at = made
	n.end("long")
	for _, name := range []string{"long", "repeated"} {
		if n.begin(name).at != made {
			t.Errorf("%s was evicted", name)
		}
		n.end(name)
	}
	n.begin("had no effect")
	n.end("had no effect")
	if len(n.writes) != maxNamed || n.ended.Len() != maxNamed {
		t.Errorf("%d writes are remembered, %d of them without a call, want %d", len(n.writes), n.ended.Len(), maxNamed)
	}
}
