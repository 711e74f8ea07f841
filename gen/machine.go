package gen

import (
	"fmt"
	"os"
	"runtime"
	"strings"

	"github.com/pangea-db/pangea/internal/build"
)

// Machine describes the hardware and the build that produced a measurement.
type Machine struct {
	Cores     int    `json:"cores"`
	Processor string `json:"processor,omitempty"` // CPU model, if known
	Platform  string `json:"platform"`
	GoVersion string `json:"go"`
	Commit    string `json:"commit,omitempty"` // commit of this program, with "+" if the work tree was modified
}

// ThisMachine describes the machine on which this program runs.
func ThisMachine() Machine {
	info, _ := os.ReadFile("/proc/cpuinfo") // the file exists only on Linux
	return Machine{
		Cores: runtime.NumCPU(), Processor: cpuModel(string(info)), Platform: runtime.GOOS + "/" + runtime.GOARCH,
		GoVersion: runtime.Version(), Commit: build.Commit(),
	}
}

// DescribeHardware returns a text such as "2 cores of AMD EPYC, linux/amd64".
func (m Machine) DescribeHardware() string {
	if m.Processor == "" {
		return fmt.Sprintf("%d cores, %s", m.Cores, m.Platform)
	}
	return fmt.Sprintf("%d cores of %s, %s", m.Cores, m.Processor, m.Platform)
}

// cpuModel returns the first model name in the text of /proc/cpuinfo, or "".
func cpuModel(info string) string {
	for line := range strings.Lines(info) {
		if key, value, _ := strings.Cut(line, ":"); strings.TrimSpace(key) == "model name" {
			return strings.Join(strings.Fields(value), " ")
		}
	}
	return ""
}
