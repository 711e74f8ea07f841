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
	"github.com/pangea-db/pangea/internal/poll"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/election"
	"github.com/pangea-db/pangea/region/topology"
)

// Errors returned by requests for a handle.
var (
	ErrOwnerUnavailable = errors.New("the region that owns the handle cannot be asked now")
	ErrNotOwner         = errors.New("this region does not own the handle")
	ErrNotAcknowledged  = errors.New("no peer has stored the entry in time")
)

// Writer commits claims and releases of handles to this region's database.
type Writer interface {
	Do(ctx context.Context, w region.Write) (region.Result, error)
	DoAll(ctx context.Context, ws []region.Write) ([]region.Result, []error)
}

// Reader reads the local copy of handles.
type Reader interface {
	Handle(ctx context.Context, name string) (region.HandleState, error)
	// Reservations lists up to limit handles that are reserved.
	Reservations(ctx context.Context, limit int) ([]region.Reservation, error)
	// UnnormalizedHandleNames returns the other stored spellings of a normalized handle name.
	UnnormalizedHandleNames(folded string) []string
}

// Positions provides the replication progress and reachability of this region and its peers. See package position.
type Positions interface {
	Vector() crdt.Vector
	WaitApplied(ctx context.Context, v crdt.Vector) error
	// WaitStored waits until one registered peer stores the entries up to the vector v or, if all is true, until every
	// registered peer does.
	WaitStored(ctx context.Context, v crdt.Vector, all bool) error
	// WaitStoredOrUnreachable also ends once only unreachable peers are missing.
	WaitStoredOrUnreachable(ctx context.Context, v crdt.Vector, all bool) error
	// WaitStoredWithSameTopology is like WaitStored, but counts only peers that have the same topology.yaml, and so agree on who
	// owns each handle.
	WaitStoredWithSameTopology(ctx context.Context, v crdt.Vector, all bool) error
	// WaitAppliedBy waits until each of the given regions has applied the version vector v or is unreachable.
	WaitAppliedBy(ctx context.Context, v crdt.Vector, regions []string) error
	// CanResolveReservations reports whether this region is currently able to commit or abort the handle reservations of an atomic
	// batch.
	CanResolveReservations() bool
	// FullyRemoved reports whether the region was removed, and every surviving entry of its logs is applied here.
	FullyRemoved(region string) bool
	NumRegisteredPeers() int
	// RoutesTo returns the next hops for a request to the region: the region itself, and peers that can forward to it.
	RoutesTo(region string) []string
	// WhyCannotOwnHandles returns why this region must not act as the owner of handles now, or "" if it may.
	WhyCannotOwnHandles() string
	// PeersWithoutFeature lists the regions whose build lacks a feature.
	PeersWithoutFeature(than region.FeatureCheck) []string
	// Isolated reports whether no peer is reachable that could replicate a claim or release of a handle.
	Isolated() bool
	// TopologyMismatch describes the reachable regions whose topology.yaml assigns handles differently, or returns "".
	TopologyMismatch() string
}

// Config configures Handles. Region and Topology are required.
type Config struct {
	Region   string
	Topology func() *topology.Topology // returns the current topology
	// CatchUpTimeout bounds the wait for an owner's entry to be applied locally before the owner's response is relayed.
	// Defaults to 1s.
	CatchUpTimeout time.Duration
	// OwnerTimeout is how long the owner may take in addition to the wait that the client requested. It also bounds
	// retries. Defaults to 3s.
	OwnerTimeout time.Duration
	// Dial connects to owners. Defaults to a TCP dialer with a timeout of 2s.
	Dial func(ctx context.Context, network, address string) (net.Conn, error)
	// Registerer registers the metrics. It may be nil.
	Registerer prometheus.Registerer
}

// Election provides the elected leaders. It is implemented by election.Election.
type Election interface {
	UsesElectedLeaders() bool
	Assignment() *region.Assignment
	WhyUnavailable() string
	CanElect() bool
	Leader(name string) string
	WaitLeaderChange(ctx context.Context, name, from string)
	Acquire(ctx context.Context, name string) (*election.LeaseGuard, error)
	WaitDurable(ctx context.Context, p region.Position) error
}

// Dependencies holds the components of the region that Handles calls.
type Dependencies struct {
	Election  Election // if nil, topology.yaml always names the owners
	Writer    Writer
	Reader    Reader
	Positions Positions
}

// Handles serves requests for the handles that this region owns, and forwards other requests to their owners.
type Handles struct {
	cfg               Config
	deps              Dependencies
	client            *http.Client
	forwardedRequests *prometheus.CounterVec
	batches           activeBatches
	claimSlots        chan struct{} // semaphore for maxActiveClaims
}

// New returns a Handles and registers its metrics. It starts no goroutines.
func New(cfg Config, parts Dependencies) *Handles {
	cfg.CatchUpTimeout = cmp.Or(cfg.CatchUpTimeout, time.Second)
	cfg.OwnerTimeout = cmp.Or(cfg.OwnerTimeout, 3*time.Second)
	if cfg.Dial == nil {
		cfg.Dial = (&dial.Dialer{Timeout: 2 * time.Second}).DialContext
	}
	return &Handles{cfg: cfg, deps: parts, client: newClient(cfg), forwardedRequests: newForwardCounter(cfg), claimSlots: make(chan struct{}, maxActiveClaims)}
}

// An ownershipPolicy determines which region owns a handle, and what the owner must check before it responds. The
// implementations are electedOwnerPolicy and fixedOwnerPolicy.
type ownershipPolicy interface {
	owner(name string) string
	whyOwnerUnknown() string // returns why the owner cannot be determined, or "" if it can
	claimOrRelease(ctx context.Context, w region.Write, peers AckOptions) (region.Result, error)
	get(ctx context.Context, name string, peers AckOptions) (region.Result, error)
	// waitDurable waits until the loss of this region cannot undo an entry. Its error is ErrNotAcknowledged.
	waitDurable(ctx context.Context, p region.Position, peers AckOptions) error
}

func (h *Handles) policy() ownershipPolicy {
	if c := h.deps.Election; c != nil && c.UsesElectedLeaders() {
		return electedOwnerPolicy{h}
	}
	return fixedOwnerPolicy{h}
}

// Owner returns the region that currently owns the named handle, as far as this region knows.
func (h *Handles) Owner(name string) string { return h.policy().owner(name) }

// Owns reports whether this region is the owner of the named handle.
func (h *Handles) Owns(name string) bool { return h.Owner(name) == h.cfg.Region }

// Close closes idle connections to owners.
func (h *Handles) Close() { h.client.CloseIdleConnections() }

// AckOptions specifies which peers must store the entry that a response depends on.
type AckOptions struct {
	AllPeers bool          // whether to wait for every registered peer, instead of only as many as durability requires
	Timeout  time.Duration // timeout for the peers' acknowledgements
	// WaitsForUnreachable makes AllPeers wait until the timeout, even if only unreachable peers are missing.
	WaitsForUnreachable bool
}

// ClaimOrRelease executes the claim or release w on a handle that this region owns. The result's Value is who holds the
// handle afterwards.
func (h *Handles) ClaimOrRelease(ctx context.Context, w region.Write, peers AckOptions) (region.Result, error) {
	w.Handle.OnlyIfHeld = w.Key != region.NormalizeHandleName(w.Key) && h.allPeersNormalizeNames()
	return h.retryWhileReserved(ctx, w.Handle.ReserveFor, func(r ownershipPolicy) (region.Result, error) { return r.claimOrRelease(ctx, w, peers) })
}

// Get is a linearizable read of a handle that this region owns.
func (h *Handles) Get(ctx context.Context, name string, peers AckOptions) (region.Result, error) {
	return h.retryWhileReserved(ctx, "", func(r ownershipPolicy) (region.Result, error) { return r.get(ctx, name, peers) })
}

// checkOwnershipPolicyUnchanged fails a request that began under fixed owners over a second ago, if leaders are now
// elected. Such a request holds no lease, so another region may own its handle by now.
func (h *Handles) checkOwnershipPolicyUnchanged(policyAtStart ownershipPolicy, at time.Time) error {
	_, now := h.policy().(electedOwnerPolicy)
	if _, then := policyAtStart.(fixedOwnerPolicy); then && now && time.Since(at) > time.Second {
		return ErrNotAcknowledged
	}
	return nil
}

// UnavailableError explains why a region cannot serve handles now. It wraps region.ErrUnavailable: nothing was written.
type UnavailableError struct{ Why string }

func (e *UnavailableError) Error() string { return "no decision about handles: " + e.Why }

func (e *UnavailableError) Unwrap() error { return region.ErrUnavailable }

// ReadLocal reads a handle from the local database, which may be stale if another region owns the handle. The outcome is
// region.HandleAlreadyHeld if the handle is claimed, and region.HandleFree if not.
func (h *Handles) ReadLocal(ctx context.Context, name string) (region.Result, error) {
	result, _, err := h.readLocalWithReservation(ctx, name)
	return result, err
}

func (h *Handles) readLocalWithReservation(ctx context.Context, name string) (region.Result, *region.Reservation, error) {
	result := region.Result{Outcome: region.HandleFree, Vector: h.deps.Positions.Vector()}
	held, err := h.deps.Reader.Handle(ctx, name)
	if err != nil {
		return region.Result{}, nil, fmt.Errorf("read handle %q: %w", name, err)
	}
	if result.Value, result.Position = held.Claimant, held.WrittenAt; held.Claimant != "" {
		result.Outcome = region.HandleAlreadyHeld
	}
	return result, held.Reservation(name), nil
}

// readAsOwner reads a handle from the local database. If an atomic batch has reserved the handle, it returns the
// reservation as an error. The batch may already have committed in another region, so the local row cannot be trusted.
func (h *Handles) readAsOwner(ctx context.Context, name string) (region.Result, error) {
	result, reserved, err := h.readLocalWithReservation(ctx, name)
	if reserved != nil {
		return region.Result{}, reserved
	}
	return result, err
}

// WaitToRetry pauses briefly and returns true if a failed request should be retried. The request must have had no
// effect, and a new owner must be electable. Retries stop Config.OwnerTimeout after the request's arrival.
func (h *Handles) WaitToRetry(ctx context.Context, err error, since time.Time) bool {
	_, elected := h.policy().(electedOwnerPolicy)
	return elected && isRetryable(err) && h.deps.Election.CanElect() && time.Since(since) <= h.cfg.OwnerTimeout && poll.Sleep(ctx, retryDelay)
}

// isRetryable reports whether a request had no effect, and may succeed at a new owner.
func isRetryable(err error) bool {
	_, reserved := errors.AsType[*region.Reservation](err)
	return !reserved && (errors.Is(err, ErrOwnerUnavailable) || errors.Is(err, ErrNotOwner) || errors.Is(err, region.ErrUnavailable))
}

const retryDelay = 50 * time.Millisecond
