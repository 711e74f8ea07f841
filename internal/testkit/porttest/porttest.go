package porttest

import (
	"fmt"
	"math/rand/v2"
	"net"
	"testing"
)

// Ports are below those that the system gives to connections, and those of postgres.FreeAddress.
const firstPort, ports = 10_000, 6_000

// Address is an address that nobody listens on, and that is the test's until it ends. It is reserved by
// a UDP socket of the same port: no part uses UDP, and no other test can open it.
func Address(t testing.TB) string {
	t.Helper()
	for range 10 * ports {
		address := fmt.Sprintf("127.0.0.1:%d", firstPort+rand.IntN(ports))
		reserved, err := net.ListenPacket("udp", address)
		if err != nil {
			continue
		}
		// A killed test may have left a server running. Listening would tell too, but a child process that is just being started
		// would keep that socket open for a moment.
		if conn, err := net.Dial("tcp", address); err == nil {
			conn.Close()
			reserved.Close()
			continue
		}
		t.Cleanup(func() { reserved.Close() })
		return address
	}
	t.Fatalf("no free ports from %d to %d", firstPort, firstPort+ports)
	return ""
}
