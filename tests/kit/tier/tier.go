package tier

import (
	"os"
	"os/exec"
	"testing"
)

// Full skips the test in the quick tier. It is for tests that take more than two seconds.
func Full(t testing.TB) {
	t.Helper()
	if testing.Short() {
		t.Skip("`./test full` runs this test")
	}
}

// Rounds returns few in the quick tier, and many otherwise.
func Rounds[N any](few, many N) N {
	if testing.Short() {
		return few
	}
	return many
}

// WithoutRaceDetector skips the test if the race detector is on, and ./test then runs it again without the detector.
// It is for top-level tests that the detector slows too much, or whose memory it changes. Another test must cover the same
// code with the detector.
func WithoutRaceDetector(t testing.TB) {
	t.Helper()
	if raceDetector {
		t.Skip("this test runs without the race detector")
	}
}

// Program returns the path of an installed program, and fails the test if it is missing. The quick tier needs only
// Postgres, so Program calls Full.
func Program(t testing.TB, name string) string {
	t.Helper()
	Full(t)
	path, err := exec.LookPath(name)
	if err != nil {
		path, err = exec.LookPath("/usr/sbin/" + name)
	}
	if err != nil {
		t.Fatalf("%s is not installed: run `go run ./tests/install %[1]s`", name)
	}
	return path
}

// MissedTarget reports a missed target of speed. Speed depends on the machine, so the test fails only if
// PANGEA_BENCHMARK is set, as by `task bench:targets`.
func MissedTarget(t testing.TB, format string, args ...any) {
	t.Helper()
	t.Logf("missed a target of speed: "+format, args...)
	if os.Getenv("PANGEA_BENCHMARK") != "" {
		t.Fail()
	}
}
