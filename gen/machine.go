package gen

import (
	"fmt"
	"os"
	"runtime"
	"strings"

	"github.com/pangea-db/pangea/internal/build"
)

// Machine describes where a figure was measured, and by which build.
type Machine struct {
	Cores     int    `json:"cores"`
	Processor string `json:"processor,omitempty"` // the model, if the system tells it
	Platform  string `json:"platform"`
	Go        string `json:"go"`
	Commit    string `json:"commit,omitempty"` // of this program, "+" if the tree was changed
}

// ThisMachine is the one that this program runs on.
func ThisMachine() Machine {
	info, _ := os.ReadFile("/proc/cpuinfo") // only Linux has it
	return Machine{
		Cores: runtime.NumCPU(), Processor: processor(string(info)), Platform: runtime.GOOS + "/" + runtime.GOARCH,
		Go: runtime.Version(), Commit: build.Commit(),
	}
}

// Hardware returns a text such as "2 cores of AMD EPYC, linux/amd64".
func (m Machine) Hardware() string {
	if m.Processor == "" {
		return fmt.Sprintf("%d cores, %s", m.Cores, m.Platform)
	}
	return fmt.Sprintf("%d cores of %s, %s", m.Cores, m.Processor, m.Platform)
}

// processor returns the first model name in the text of /proc/cpuinfo, or "".
func processor(info string) string {
	for line := range strings.Lines(info) {
		if key, value, _ := strings.Cut(line, ":"); strings.TrimSpace(key) == "model name" {
			return strings.Join(strings.Fields(value), " ")
		}
	}
	return ""
}
