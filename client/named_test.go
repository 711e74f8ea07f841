package client

import (
	"strconv"
	"testing"
)

// What is under way is remembered, and what was used last, however many writes come meanwhile.
func TestNamed_RemembersTheLastOnes(t *testing.T) {
	var n namedWrites
	made := destination{region: "us", endpoint: newEndpoint("http://us")}
	use := func(name string) {
		n.acquire(name).sentTo = made
		n.release(name)
	}
	use("repeated")
	long := n.acquire("long")
	for i := range 3 * maxNamedWrites {
		use(strconv.Itoa(i))
		if i%(maxNamedWrites/2) == 0 {
			use("repeated")
		}
	}
	long.sentTo = made
	n.release("long")
	for _, name := range []string{"long", "repeated"} {
		if n.acquire(name).sentTo != made {
			t.Errorf("%s was evicted", name)
		}
		n.release(name)
	}
	n.acquire("had no effect")
	n.release("had no effect")
	if len(n.writes) != maxNamedWrites || n.idle.Len() != maxNamedWrites {
		t.Errorf("%d writes are remembered, %d of them without a call, want %d", len(n.writes), n.idle.Len(), maxNamedWrites)
	}
}
