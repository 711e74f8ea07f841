package load

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/gen/client"
	"github.com/pangea-db/pangea/internal/poll"
	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/lab/experiment"
)

// Load describes a write load: its operation, rate and duration.
type Load struct {
	Rate           float64       `json:"rate"` // writes per second over all regions; 0 means unlimited
	Duration       time.Duration `json:"duration_ns"`
	Operation      string        `json:"write"`       // one of the constants below
	RowsPerRequest int           `json:"rows"`        // rows per request; more than 1 uses /batch
	Connections    int           `json:"connections"` // connections per region, each with one request in flight
	Seed           int           `json:"seed"`

	ValueBytes int `json:"value_bytes,omitempty"` // size of a profile value; 0 writes a number of up to nine digits
	KeyCount   int `json:"keys,omitempty"`        // size of the key space, shared by all regions; 0 selects DefaultKeyCount

	UniformKeys bool `json:"uniform_keys,omitempty"` // whether all keys are equally likely, instead of following Zipf's law
}

// The values of Load.Operation.
const (
	Put   = "put"   // replaces the value of a profile
	Incr  = "incr"  // increments a counter
	Mixed = "mixed" // is Put for half of the writes, and Incr for the others

	// These operations need the first KeyCount users of package population, and one row per request.
	WriteUsers = "write-users" // changes prefs, counters and followers in equal parts
	ReadUsers  = "read-users"  // reads those and handles in equal parts
)

// The default size of the key space, and the Zipf exponent of key popularity.
const (
	DefaultKeyCount = 10_000_000
	ZipfExponent    = 1.1
)

// Flags returns the given flags, followed by the load flags that FromFlags reads.
func Flags(more ...cli.Flag) []cli.Flag {
	return append(more,
		&cli.StringFlag{Name: "write", Value: Put, Usage: "what a write does: put (a profile) or incr (a counter)", Validator: validateOperation},
		&cli.IntFlag{Name: "batch", Value: 1, Usage: "`ROWS` of a request; above 1 it goes to /batch", Validator: experiment.AtLeast(1)},
		&cli.IntFlag{
			Name: "connections", Value: 256, Validator: experiment.AtLeast(1),
			Usage: "to each region, with one request under way on each; batches need fewer",
		},
	)
}

func validateOperation(operation string) error {
	if operation != Put && operation != Incr {
		return fmt.Errorf("want %s or %s", Put, Incr)
	}
	return nil
}

// ValidateDuration rejects a load duration that is below 3 s or is not a whole number of seconds.
func ValidateDuration(duration time.Duration) error {
	if duration < 3*time.Second || duration%time.Second != 0 {
		return errors.New("want whole seconds, at least 3s: a shorter load says nothing of lag")
	}
	return nil
}

// ValidateRates returns an error unless rates is non-empty, positive and sorted in ascending order.
func ValidateRates(rates []float64) error {
	if len(rates) == 0 || !(rates[0] > 0) || !slices.IsSorted(rates) {
		return errors.New("want one or more above 0, from low to high")
	}
	return nil
}

// FromFlags returns the load that the command's flags describe, without a rate or duration. It installs wrk if
// necessary.
func FromFlags(ctx context.Context, l *experiment.Lab) (Load, error) {
	return Load{
		Operation: l.String("write"), RowsPerRequest: l.Int("batch"), Connections: l.Int("connections"), Seed: l.Int("seed"),
	}, InstallWrk(ctx, func(note string) { l.Logf("%s", note) })
}

// WithRate returns a copy of l with the given rate and duration.
func (l Load) WithRate(rate float64, duration time.Duration) Load {
	l.Rate, l.Duration = rate, duration
	return l
}

// exponent returns the Zipf exponent of the keys, which is 0 for uniform keys.
func (l Load) exponent() float64 {
	if l.UniformKeys {
		return 0
	}
	return ZipfExponent
}

// DescribeRate formats the rate for messages.
func (l Load) DescribeRate() string {
	if l.Rate == 0 {
		return "as many writes/s as possible"
	}
	return fmt.Sprintf("%.0f writes/s", l.Rate)
}

// SendBatches sends n writes to a region in batches of the given size, and calls onBatch with the size of each. It fails
// if single lines are refused. writeJSON returns the i-th write.
func SendBatches(ctx context.Context, to *client.Client, n, size int, writeJSON func(i int) string, onBatch func(writes int)) error {
	for from := 0; from < n && ctx.Err() == nil; from += size {
		var body []byte
		lines := min(size, n-from)
		for i := range lines {
			body = append(append(body, writeJSON(from+i)...), '\n')
		}
		a, err := sendBatch(ctx, to, body)
		if err != nil {
			return fmt.Errorf("write a batch: %w", err)
		}
		if done := bytes.Count(a.NDJSONBody, []byte(`{"status":200`)); done != lines {
			return fmt.Errorf("write a batch: %d of %d lines were refused: %.300s", lines-done, lines, a.NDJSONBody)
		}
		onBatch(lines)
	}
	return ctx.Err()
}

// sendBatch sends a batch up to ten times while the region refuses it as a whole, in which case nothing was written.
func sendBatch(ctx context.Context, to *client.Client, body []byte) (request.Response, error) {
	for attempt := 1; ; attempt++ {
		response, err := to.Call(request.Batch(body))
		problem, ok := errors.AsType[*request.Problem](err)
		if !ok || problem.Status != http.StatusServiceUnavailable || attempt == 10 || !poll.Sleep(ctx, time.Second) {
			return response, err
		}
	}
}
