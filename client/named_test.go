package client

import (
	"strconv"
	"testing"
)

// What is under way is remembered, and what was used last, however many writes come meanwhile.
func TestNamed_RemembersTheLastOnes(t *testing.T) {
	var n idempotentWriteCache
	made := destination{region: "us", endpoint: newEndpoint("http://us")}
	use := func(name string) {
		n.acquire(name).sentTo = made
		n.release(name)
	}
	use("repeated")
	long := n.acquire("long")
	for i := range 3 * maxIdempotentWrites {
		use(strconv.Itoa(i))
		if i%(maxIdempotentWrites/2) == 0 {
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
	if len(n.writes) != maxIdempotentWrites || n.idleLRU.Len() != maxIdempotentWrites {
		t.Errorf("%d writes are remembered, %d of them without a call, want %d", len(n.writes), n.idleLRU.Len(), maxIdempotentWrites)
	}
}
