package stacktest

import (
	"fmt"
	"os"
	"strings"
	"testing"
)

// In compose/base.yaml, regions and routers have SoftMemoryLimit as their GOMEMLIMIT, and are killed at hardLimitMiB.
const SoftMemoryLimit, hardLimitMiB = "1700MiB", 2048

// CheckPeakMemory compares the highest resident size of a process, as Linux has noted it, with the limit of its container.
func CheckPeakMemory(t testing.TB, name string, pid int) {
	t.Helper()
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	if err != nil {
		t.Fatalf("%s does not run: %v", name, err)
	}
	_, line, _ := strings.Cut(string(status), "VmHWM:")
	peakKiB := 0
	if _, err := fmt.Sscan(line, &peakKiB); err != nil {
		t.Fatalf("read the peak memory of %s: %v", name, err)
	}
	if t.Logf("%s took %d MiB at most, of %d", name, peakKiB>>10, hardLimitMiB); peakKiB>>10 > hardLimitMiB {
		t.Errorf("%s exceeded its memory limit", name)
	}
}
