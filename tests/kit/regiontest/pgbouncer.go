package regiontest

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/pangea-db/pangea/tests/kit/porttest"
	"github.com/pangea-db/pangea/tests/kit/tier"
)

// StartPgBouncer runs PgBouncer with config until the test ends, and returns its address. In the quick tier it skips
// the test.
func StartPgBouncer(t testing.TB, config string) (address string) {
	t.Helper()
	program := tier.Program(t, "pgbouncer")
	address = porttest.Address(t)
	host, port, _ := net.SplitHostPort(address)
	config += fmt.Sprintf("\nlisten_addr = %s\nlisten_port = %s\nunix_socket_dir =\nauth_type = any\n", host, port)
	if os.Geteuid() == 0 {
		config += "user = nobody\n"
	}
	file := filepath.Join(t.TempDir(), "pgbouncer.ini")
	must(t, os.WriteFile(file, []byte(config), 0o600))
	p := exec.CommandContext(t.Context(), program, "-q", file)
	p.Stderr = os.Stderr
	p.Cancel = func() error { return p.Process.Signal(syscall.SIGTERM) } // request an immediate shutdown
	must(t, p.Start())
	t.Cleanup(func() { _ = p.Wait() })
	Eventually(t, Timeout, func() string {
		conn, err := net.Dial("tcp", address)
		if err != nil {
			return err.Error()
		}
		conn.Close()
		return ""
	})
	return address
}
