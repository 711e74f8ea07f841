package lab_test

import (
	"os"
	"testing"

	"go.uber.org/goleak"

	"github.com/pangea-db/pangea/tests/kit/leaktest"
	"github.com/pangea-db/pangea/tests/kit/stacktest"
)

// The worlds' Postgres ends with this process.
func TestMain(m *testing.M) {
	goleak.VerifyTestMain(m, append(leaktest.KnownLeaks(),
		goleak.Cleanup(func(code int) { stacktest.RemovePrograms(); os.Exit(code) }),
		goleak.IgnoreAnyFunction("os/exec.(*Cmd).Wait"))...)
}
