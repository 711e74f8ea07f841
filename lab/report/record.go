package report

import (
	"fmt"
	"regexp"
	"slices"
	"time"

	"github.com/pangea-db/pangea/gen"
	"github.com/pangea-db/pangea/region/topology"
)

// Record holds the results of one run of an experiment.
type Record struct {
	Name        string        `json:"name"`  // base name of the record's files: a-z, 0-9 and dashes
	Title       string        `json:"title"` // one-line title
	Description string        `json:"about"` // the method, in a paragraph or two
	Command     string        `json:"command"`
	Seed        uint64        `json:"seed"`
	Started     time.Time     `json:"started"`
	Elapsed     time.Duration `json:"elapsed_ns"`
	Machine     gen.Machine   `json:"machine"`
	Network     Network       `json:"network"`
	MachineSpeed

	// AcknowledgedWrites is the number of individual writes that Pangea acknowledged during the run.
	AcknowledgedWrites uint64 `json:"writes"`

	Assertions []Assertion `json:"claims"`
	Tables     []Table     `json:"tables"`
	Charts     []Chart     `json:"charts,omitempty"`

	// RawData holds the experiment's raw data, which is written only to figures/NAME.json.
	RawData any `json:"figures,omitempty"`
}

// MachineSpeed holds median times of the machine just before a run. A time that was not measured is 0.
type MachineSpeed struct {
	ReferenceWork time.Duration `json:"reference_work_ns,omitempty"`  // of a fixed computation
	PipeRoundTrip time.Duration `json:"pipe_round_trip_ns,omitempty"` // between two processes
	Fdatasync     time.Duration `json:"fdatasync_ns,omitempty"`       // on the databases' disk
}

// Network is the latency matrix that was simulated during a run.
type Network struct {
	RTT    map[string]time.Duration `json:"rtt_ns"` // round-trip time for each pair of regions
	Jitter time.Duration            `json:"jitter_ns"`
}

// NetworkOf returns the latency matrix of t.
func NetworkOf(t *topology.Topology) Network { return Network{RTT: t.RTT, Jitter: t.Jitter} }

// FailedAssertions returns the assertions that did not hold.
func (r *Record) FailedAssertions() []Assertion {
	return slices.DeleteFunc(slices.Clone(r.Assertions), func(c Assertion) bool { return c.Passed || c.NotEvaluated })
}

// CountEvaluated returns the number of assertions that either held or failed.
func (r *Record) CountEvaluated() int {
	return len(slices.DeleteFunc(slices.Clone(r.Assertions), func(c Assertion) bool { return c.NotEvaluated }))
}

// PassedIgnoringTiming reports whether all assertions passed, ignoring the timing-dependent ones.
func (r *Record) PassedIgnoringTiming() bool {
	return !slices.ContainsFunc(r.Assertions, func(c Assertion) bool { return !c.Passed && !c.TimingDependent })
}

// Err returns an error that describes the first failed assertion, or nil if all passed.
func (r *Record) Err() error {
	broken := r.FailedAssertions()
	switch len(broken) {
	case 0:
		return nil
	case 1:
		return fmt.Errorf("it does not hold that %s: %s", broken[0].Text, broken[0].Observed)
	}
	return fmt.Errorf("%d of %d claims do not hold, the first: %s: %s", len(broken), r.CountEvaluated(), broken[0].Text, broken[0].Observed)
}

var validNamePattern = regexp.MustCompile(`^[a-z0-9]+(-[a-z0-9]+)*$`)

func (r *Record) validate() error {
	switch {
	case !validNamePattern.MatchString(r.Name):
		return fmt.Errorf("the name of a record is %q: want a-z, digits and dashes", r.Name)
	case r.Title == "" || r.Command == "":
		return fmt.Errorf("record %s: no title or no command", r.Name)
	case r.Machine.Commit == "":
		return fmt.Errorf("record %s: no commit: run it in a checkout", r.Name)
	case r.Started.IsZero() || r.Machine.Cores == 0:
		return fmt.Errorf("record %s: no time or no machine", r.Name)
	case len(r.Network.RTT) == 0:
		return fmt.Errorf("record %s: no latency matrix", r.Name)
	}
	return nil
}
