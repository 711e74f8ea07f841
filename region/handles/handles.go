package handles

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/dial"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/election"
	"github.com/pangea-db/pangea/region/topology"
)

// Errors of a request for a handle.
var (
	ErrOwnerAway       = errors.New("the region that owns the handle cannot be asked now")
	ErrNotOwner        = errors.New("this region does not own the handle")
	ErrNotAcknowledged = errors.New("no peer has stored the entry in time")
)

// Writer commits claims and releases.
type Writer interface {
	Do(ctx context.Context, w region.Write) (region.Result, error)
	DoAll(ctx context.Context, ws []region.Write) ([]region.Result, []error)
}

// Reader reads the local copy of handles.
type Reader interface {
	Handle(ctx context.Context, name string) (region.Holding, error)
	// Reservations lists up to limit handles that are reserved.
	Reservations(ctx context.Context, limit int) ([]region.Reservation, error)
	// Spellings lists the names of rows that fold to this one and differ from it.
	Spellings(folded string) []string
}

// Positions knows what this region and its peers hold.
type Positions interface {
	Vector() crdt.Vector
	WaitApplied(ctx context.Context, v crdt.Vector) error
	// WaitStored returns once a registered peer has stored v, or all have.
	WaitStored(ctx context.Context, v crdt.Vector, all bool) error
	// WaitConfirmed returns once a peer that agrees who owns the handle has stored v, or all have.
	WaitConfirmed(ctx context.Context, v crdt.Vector, all bool) error
	// WaitAppliedBy returns once those of the regions that are in reach have applied v.
	WaitAppliedBy(ctx context.Context, v crdt.Vector, regions []string) error
	// CanSettle reports whether the writer would commit a batch with handles, or give it up.
	CanSettle() bool
	// Departed reports whether a region has left the world, and all that any other one has of its logs is applied here.
	Departed(region string) bool
	NumRegistered() int
	// RoutesTo lists the regions to which a request for another one can be sent, that one included.
	RoutesTo(region string) []string
	// WhyUndecided says why this region must not decide about handles now; "" if it may.
	WhyUndecided() string
	// PeersWithout lists the regions whose build lacks a feature.
	PeersWithout(than region.Feature) []string
	// Alone reports whether nobody is in reach who could confirm a decision.
	Alone() bool
	// Disagreement says which regions in reach have another view of who owns what; "" if none has.
	Disagreement() string
}

// Config says where this region is in the world.
type Config struct {
	Region   string
	Topology func() *topology.Topology // the present one
	// Catchup bounds the wait for an owner's entry to be applied here before its
	// answer is relayed. Defaults to 1s.
	Catchup time.Duration
	// Patience is how long the owner may take, besides the waits that a client
	// asked for. Defaults to 3s.
	Patience time.Duration
	// Dial connects to owners. Defaults to that of package net.
	Dial func(ctx context.Context, network, address string) (net.Conn, error)
	// Registerer takes the metrics. Defaults to none.
	Registerer prometheus.Registerer
}

// Election knows what the regions have agreed on: an election.Election.
type Election interface {
	Leads() bool
	Assignment() *region.Assignment
	Undecided() string
	Elects() bool
	Leader(name string) string
	WaitMoved(ctx context.Context, name, from string)
	Enter(ctx context.Context, name string) (*election.Seat, error)
	WaitDurable(ctx context.Context, p region.Position) error
}

// Parts are what Handles works with.
type Parts struct {
	Election  Election // nil where topology.yaml always says who owns a handle
	Writer    Writer
	Reader    Reader
	Positions Positions
}

// Handles answers for the handles that this region owns, and asks their owners
// about the others.
type Handles struct {
	cfg      Config
	parts    Parts
	client   *http.Client
	forwards *prometheus.CounterVec
	running  running
}

// New registers the metrics. It starts nothing.
func New(cfg Config, parts Parts) *Handles {
	cfg.Catchup = cmp.Or(cfg.Catchup, time.Second)
	cfg.Patience = cmp.Or(cfg.Patience, 3*time.Second)
	if cfg.Dial == nil {
		cfg.Dial = (&dial.Dialer{Timeout: 2 * time.Second}).DialContext
	}
	return &Handles{cfg: cfg, parts: parts, client: newClient(cfg), forwards: newForwards(cfg)}
}

// rule is how it is settled who owns a handle.
type rule interface {
	owner(name string) string
	disagreement() string // why nobody is to be asked; "" if somebody may be
	decide(ctx context.Context, w region.Write, peers Peers) (region.Result, error)
	get(ctx context.Context, name string, peers Peers) (region.Result, error)
	// waitDurable waits until the loss of this region cannot undo an entry. Its error is ErrNotAcknowledged.
	waitDurable(ctx context.Context, p region.Position, peers Peers) error
}

func (h *Handles) rule() rule {
	if c := h.parts.Election; c != nil && c.Leads() {
		return led{h}
	}
	return fixed{h}
}

// Owner is the region that decides who holds the handle, as far as this one knows.
func (h *Handles) Owner(name string) string { return h.rule().owner(name) }

// Owns reports whether that is this region.
func (h *Handles) Owns(name string) bool { return h.Owner(name) == h.cfg.Region }

// Close closes idle connections to owners.
func (h *Handles) Close() { h.client.CloseIdleConnections() }

// Peers says which peers must have stored the entry that an answer depends on.
type Peers struct {
	All  bool          // every registered one, not only one
	Wait time.Duration // how long to wait for them
}

// Decide claims or releases a handle. The result's value is who holds it then.
func (h *Handles) Decide(ctx context.Context, w region.Write, peers Peers) (region.Result, error) {
	w.Handle.OnlyIfHeld = w.Key != region.Fold(w.Key) && h.folds()
	return h.unreserved(ctx, w.Handle.ReserveFor, func(r rule) (region.Result, error) { return r.decide(ctx, w, peers) })
}

// Get reads the handle at its owner.
func (h *Handles) Get(ctx context.Context, name string, peers Peers) (region.Result, error) {
	return h.unreserved(ctx, "", func(r rule) (region.Result, error) { return r.get(ctx, name, peers) })
}

// outdated is the error of a request that began when topology.yaml said who owns a handle, and took so long that
// the regions may have agreed on another owner since.
func (h *Handles) outdated(began rule, at time.Time) error {
	_, now := h.rule().(led)
	if _, then := began.(fixed); then && now && time.Since(at) > time.Second {
		return ErrNotAcknowledged
	}
	return nil
}

// Undecided says why a region does not decide about handles now. It wraps region.ErrUnavailable:
// nothing was written.
type Undecided struct{ Why string }

func (e *Undecided) Error() string { return "no decision about handles: " + e.Why }

func (e *Undecided) Unwrap() error { return region.ErrUnavailable }

// Peek reads the local copy, which may be stale if another region owns the handle. The outcome is
// Same if it is held, and Free if not.
func (h *Handles) Peek(ctx context.Context, name string) (region.Result, error) {
	result, _, err := h.peek(ctx, name)
	return result, err
}

func (h *Handles) peek(ctx context.Context, name string) (region.Result, *region.Reservation, error) {
	result := region.Result{Outcome: region.Free, Vector: h.parts.Positions.Vector()}
	held, err := h.parts.Reader.Handle(ctx, name)
	if err != nil {
		return region.Result{}, nil, fmt.Errorf("read handle %q: %w", name, err)
	}
	if result.Value, result.Position = held.Claimant, held.At; held.Claimant != "" {
		result.Outcome = region.Same
	}
	return result, held.Reservation(name), nil
}

// read is Peek for an owner: a reservation is an error, as its batch may be committed.
func (h *Handles) read(ctx context.Context, name string) (region.Result, error) {
	result, reserved, err := h.peek(ctx, name)
	if reserved != nil {
		return region.Result{}, reserved
	}
	return result, err
}

// Again reports, after a short pause, whether a request that failed is worth another try: it had no effect, and
// another region is about to own the handle, or does by now. since is when the request came.
func (h *Handles) Again(ctx context.Context, err error, since time.Time) bool {
	_, moves := h.rule().(led)
	_, reserved := errors.AsType[*region.Reservation](err)
	if !moves || reserved || !h.parts.Election.Elects() || time.Since(since) > h.cfg.Patience ||
		!errors.Is(err, ErrOwnerAway) && !errors.Is(err, ErrNotOwner) && !errors.Is(err, region.ErrUnavailable) {
		return false
	}
	select {
	case <-time.After(againAfter):
		return true
	case <-ctx.Done():
		return false
	}
}

const againAfter = 50 * time.Millisecond
