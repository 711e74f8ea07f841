package regiontest

import (
	"context"
	"fmt"
	"os"
	"sync"
	"testing"

	"go.uber.org/goleak"

	"github.com/pangea-db/pangea/local/postgres"
	"github.com/pangea-db/pangea/tests/kit/leaktest"
)

// Postgres returns the Postgres cluster that all tests of this process share, starting it on first use. Each test
// creates its own databases.
var Postgres = sync.OnceValues(func() (*postgres.Cluster, error) {
	postgresStarted = true
	return postgres.StartTemporary(context.Background(), "")
})

var postgresStarted bool // whether any test has called Postgres

// Main runs the tests of a package, stops the shared Postgres, and fails if a goroutine has leaked. Call it from
// TestMain.
func Main(m *testing.M) {
	if code, ok := runNATS(); ok {
		os.Exit(code)
	}
	code := m.Run()
	if postgresStarted {
		if cluster, err := Postgres(); err == nil {
			if err := cluster.Close(); err != nil {
				fmt.Fprintln(os.Stderr, "end the tests' Postgres:", err)
				code = max(code, 1)
			}
		}
	}
	if err := goleak.Find(leaktest.KnownLeaks()...); err != nil && code == 0 {
		fmt.Fprintln(os.Stderr, "left over:", err)
		code = 1
	}
	os.Exit(code)
}
