package gen

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/pangea-db/pangea/gen/workload"
)

// Config describes one run of the load generator.
type Config struct {
	Workload workload.Config `json:"workload"`

	// OpsPerSecond is the number of operations scheduled per second. It is required.
	OpsPerSecond float64 `json:"rate"`

	// Duration is how long operations are scheduled. It is required.
	Duration time.Duration `json:"duration_ns"`

	// Targets are the routers or regions that receive the load. Operation i goes to target i mod len(Targets), unless
	// OtherTargetProbability diverts it.
	Targets []Endpoint `json:"places"`

	// SessionsPerTarget is the number of simulated clients per target. Operations are assigned round-robin, and a session does
	// not wait for its previous response. Defaults to 10.
	SessionsPerTarget int `json:"sessions"`

	// OtherTargetProbability is the probability that a simulated client sends an operation to a target other than its usual
	// one. The random seed determines which operations are diverted.
	OtherTargetProbability float64 `json:"hop,omitempty"`

	// SendMinVersionVector makes each session send the highest version vector that it has seen, so that no region responds
	// with older data.
	SendMinVersionVector bool `json:"vector,omitempty"`

	// VaryReadRoutes spreads reads over the API's read routes. Half then use list requests, a quarter POST /read, and a
	// quarter a plain GET.
	VaryReadRoutes bool `json:"pages,omitempty"`

	// Regions are polled for their replication lag during the run. Defaults to none.
	Regions []Endpoint `json:"regions"`

	// AckLevel is the X-Ack header of writes, which says where a write must be stored before it is acknowledged: local, peer
	// or all. If it is empty, the regions use peer for handles (unique names) and local otherwise.
	AckLevel string `json:"ack,omitempty"`

	// MaxInFlight limits the operations that await a response. Defaults to 10,000.
	MaxInFlight int `json:"in_flight"`

	// Timeout limits each request, counted from when it is sent. Defaults to 5 s.
	Timeout time.Duration `json:"timeout_ns"`

	// RetryWindow is how long a write with an unknown outcome is retried with the same Idempotency-Key. Defaults to no
	// retries. A region that loses its database also loses its idempotency keys, and may then apply a retry a second
	// time.
	RetryWindow time.Duration `json:"repeat_ns,omitempty"`

	// Progress receives a progress bar, if it is not nil.
	Progress io.Writer `json:"-"`
}

// keyRotationPeriod is how often the workload switches to new keys for deletable records and batches. One write of
// unknown outcome makes a deletable record nearly uncheckable. Records that batches write would grow without bound.
const keyRotationPeriod = 15 * time.Second

func (c Config) withDefaults() Config {
	c.SessionsPerTarget = cmp.Or(c.SessionsPerTarget, 10)
	c.MaxInFlight = cmp.Or(c.MaxInFlight, 10_000)
	c.Timeout = cmp.Or(c.Timeout, 5*time.Second)
	if w := &c.Workload; w.DeletablePercent+w.ExpiringPercent+w.AtomicBatchPercent > 0 {
		w.OpsPerKeyRotation = cmp.Or(w.OpsPerKeyRotation, uint64(c.OpsPerSecond*keyRotationPeriod.Seconds()))
	}
	return c
}

func (c Config) validate() error {
	switch {
	case !(c.OpsPerSecond > 0) || c.OpsPerSecond > 1e6:
		return fmt.Errorf("rate: %v operations per second: want more than 0, at most a million", c.OpsPerSecond)
	case c.Duration <= 0:
		return fmt.Errorf("duration: %v: want more than 0", c.Duration)
	case c.operationCount() == 0:
		return fmt.Errorf("duration: no operation is due within %v at %v per second", c.Duration, c.OpsPerSecond)
	case !slices.Contains([]string{"", "local", "peer", "all"}, c.AckLevel):
		return fmt.Errorf("ack: %q: want local, peer or all", c.AckLevel)
	case len(c.Targets) == 0:
		return errors.New("no router to send to: name one with -target, or a topology that has some")
	case c.SessionsPerTarget < 0:
		return fmt.Errorf("sessions: %d: want at least 1", c.SessionsPerTarget)
	case !(c.OtherTargetProbability >= 0 && c.OtherTargetProbability <= 1):
		return fmt.Errorf("hop: %v: want a probability of 0 to 1", c.OtherTargetProbability)
	case c.OtherTargetProbability > 0 && len(c.Targets) < 2:
		return errors.New("hop: a client needs a second place to go to")
	case c.MaxInFlight < 0:
		return fmt.Errorf("in flight: %d: want at least 1", c.MaxInFlight)
	case c.Timeout < 0:
		return fmt.Errorf("timeout: %v: want more than 0", c.Timeout)
	case c.RetryWindow < 0:
		return fmt.Errorf("repeat: %v: want at least 0", c.RetryWindow)
	}
	return nil
}

// operationCount returns the number of operations scheduled in the run.
func (c Config) operationCount() uint64 { return uint64(c.OpsPerSecond * c.Duration.Seconds()) }
