package porttest

import (
	"fmt"
	"math/rand/v2"
	"net"
	"testing"
)

// The port range lies below the ephemeral ports and below the range of postgres.UnusedLoopbackAddress.
const firstPort, numPorts = 10_000, 6_000

// Address returns a free TCP address that is reserved until the test ends. The reservation is a UDP socket on the same
// port, which no other test can open and no server needs.
func Address(t testing.TB) string {
	t.Helper()
	for range 10 * numPorts {
		address := fmt.Sprintf("127.0.0.1:%d", firstPort+rand.IntN(numPorts))
		reserved, err := net.ListenPacket("udp", address)
		if err != nil {
			continue
		}
		// A killed test may have left a server running. Probe by dialing rather than listening, because a child process
		// that is being forked would briefly inherit the listening socket.
		if conn, err := net.Dial("tcp", address); err == nil {
			conn.Close()
			reserved.Close()
			continue
		}
		t.Cleanup(func() { reserved.Close() })
		return address
	}
	t.Fatalf("no free ports from %d to %d", firstPort, firstPort+numPorts)
	return ""
}
