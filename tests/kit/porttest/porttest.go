package porttest

import (
	"context"
	"testing"

	"github.com/pangea-db/pangea/local/process"
)

// Address returns a free TCP address that is reserved until the test ends.
func Address(t testing.TB) string {
	t.Helper()
	ctx, release := context.WithCancel(context.Background()) // t.Context ends before the cleanups that stop servers.
	t.Cleanup(release)
	address, err := process.ReserveAddress(ctx)
	if err != nil {
		t.Fatal(err)
	}
	return address
}
