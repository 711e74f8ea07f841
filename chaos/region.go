package chaos

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/region/trust"
)

// RegionStatus is one region, as it says itself.
type RegionStatus struct {
	Name     string        `json:"name"`
	Process  PartState     `json:"process"`
	Postgres PartState     `json:"postgres"`
	Router   PartState     `json:"router"`
	Ahead    time.Duration `json:"clock_ahead_ns"` // the skew that was set, else the measured one to the second
	Ready    bool          `json:"ready"`
	Reason   string        `json:"reason,omitempty"` // why it is not ready
	Error    string        `json:"error,omitempty"`  // why it does not answer; what it says itself is empty then
	Vector   string        `json:"version_vector"`
	Lacks    crdt.Vector   `json:"lacks"` // entries that another region has and this one has not

	NoData   bool          `json:"-"` // it has no database: it was destroyed, or never started
	Isolated bool          `json:"-"` // ready without having heard any peer
	Skew     time.Duration `json:"-"` // of its clock, as set
	applied  crdt.Vector
}

// askTimeout is for a process that was paused: it accepts connections.
const askTimeout = 2 * time.Second

func (w *World) ask(ctx context.Context, r topology.Region) (answer region.Status, err error) {
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	err = request.Page(ctx, trust.Direct(w.Topology), "http://"+r.HTTP, "/status", &answer)
	return answer, err
}

func (w *World) askRegion(ctx context.Context, r topology.Region) RegionStatus {
	answer, err := w.ask(ctx, r)
	if err != nil {
		return RegionStatus{Name: r.Name, Error: rootCause(err).Error()}
	}
	s := RegionStatus{
		Name: r.Name, Ready: answer.Ready, Reason: reason(answer), Isolated: answer.Isolated,
		Skew: seconds(answer.Clock.SkewSeconds),
	}
	s.Ahead = cmp.Or(s.Skew, seconds(answer.Clock.LeadSeconds).Round(time.Second))
	if s.applied, err = crdt.ParseVector(answer.Vector); err != nil {
		s.Error = err.Error()
	}
	s.Vector = s.applied.String()
	return s
}

// rootCause drops the address, which a reader has just named.
func rootCause(err error) error {
	for inner := errors.Unwrap(err); inner != nil; inner = errors.Unwrap(inner) {
		err = inner
	}
	return err
}

func seconds(s float64) time.Duration { return time.Duration(math.Round(s * float64(time.Second))) }

// reason adds how far the region is with a snapshot, which can take minutes.
func reason(s region.Status) string {
	if s.Ready || s.Seed == nil || s.Seed.Rows == 0 || s.Seed.Donor == "" {
		return s.Reason
	}
	text := fmt.Sprintf("%s: %d of about %d rows", s.Reason, s.Seed.Rows, s.Seed.Of)
	if s.Seed.SecondsLeft < 0 {
		return text
	}
	return fmt.Sprintf("%s, %.0fs left", text, s.Seed.SecondsLeft)
}
