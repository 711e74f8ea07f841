package gen

import (
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/pangea-db/pangea/gen/measure"
)

// Result holds the configuration and all measurements of a run. It is saved as JSON.
type Result struct {
	Config           Config                `json:"config"`
	StartedAt        time.Time             `json:"started"`
	Elapsed          time.Duration         `json:"elapsed_ns"`
	GeneratorCPUTime time.Duration         `json:"cpu_ns"` // CPU time used by the generator itself
	Machine          Machine               `json:"machine"`
	Report           *measure.Report       `json:"report"`
	Lag              *LagReport            `json:"lag"`
	CounterTally     *measure.CounterTally `json:"tally"`
}

// Print writes the result in human-readable form.
func (r *Result) Print(out io.Writer) {
	r.Report.Print(out)
	r.Lag.Print(out)
	fmt.Fprintf(out, "generator: %.1f µs of CPU per operation\n", r.CPUPerOperation().Seconds()*1e6)
	t := r.CounterTally
	fmt.Fprintf(out, "counters: %d keys, %d writes acknowledged, %d with unknown outcome\n", len(t.Counters), t.AcknowledgedWrites, t.UnknownOutcomeWrites)
}

// CPUPerOperation returns the generator's mean CPU time per operation.
func (r *Result) CPUPerOperation() time.Duration {
	return r.GeneratorCPUTime / time.Duration(max(r.Report.Total.Count, 1))
}

// Write atomically writes the result to a new file in dir, and returns the file's path.
func (r *Result) Write(dir string) (string, error) {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return "", fmt.Errorf("make the folder of results: %w", err)
	}
	name := fmt.Sprintf("run-%d-%s.json", r.Config.Workload.Seed, r.StartedAt.UTC().Format("20060102T150405.000"))
	path := filepath.Join(dir, name)
	return path, r.save(path)
}

func (r *Result) save(path string) error {
	text, err := json.MarshalIndent(r, "", " ")
	if err != nil {
		return fmt.Errorf("encode result: %w", err)
	}
	if err := os.WriteFile(path+".tmp", text, 0o644); err != nil {
		return fmt.Errorf("write result: %w", err)
	}
	return os.Rename(path+".tmp", path)
}

// ReadResult reads a file that Result.Write has written.
func ReadResult(path string) (*Result, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("read result: %w", err)
	}
	r := &Result{}
	if err := json.Unmarshal(text, r); err != nil {
		return nil, fmt.Errorf("%s is not the file of a run: %w", path, err)
	}
	if r.CounterTally == nil || r.CounterTally.Counters == nil {
		return nil, fmt.Errorf("%s is not the file of a run: it has no tally", path)
	}
	return r, nil
}
