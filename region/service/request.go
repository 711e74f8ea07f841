package service

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region/contract"
	"github.com/pangea-db/pangea/region/handles"
)

// Ack says which regions must store a write before it is acknowledged. Writes of handles (unique names) wait for a peer
// at every level.
type Ack uint8

const (
	AckLocal Ack = iota
	AckPeer
	AckAll
)

// Options are the caller's role, and the consistency that it asks for.
type Options struct {
	Role      contract.Role
	MinVector crdt.Vector // what the region must have applied first; may be nil
	Ack       Ack

	MinVectorTimeout, AckTimeout time.Duration
	// WaitsForUnreachable makes both waits last until their timeouts, even if the regions that they need are unreachable.
	WaitsForUnreachable bool
}

// MaxWait returns the total time that the request may wait for replication: first for MinVector, and then for Ack.
func (o *Options) MaxWait() time.Duration {
	if o.MinVector == nil {
		return o.AckTimeout
	}
	return o.AckTimeout + o.MinVectorTimeout
}

// HandleAck returns the acknowledgement that a request for a handle waits for.
func (o *Options) HandleAck() handles.AckOptions {
	return handles.AckOptions{AllPeers: o.Ack == AckAll, Timeout: o.AckTimeout, WaitsForUnreachable: o.WaitsForUnreachable}
}

// Request is one request in progress. It is not safe for concurrent use.
type Request struct {
	Options
	// Vector is that of the latest View or commit. The result of Get includes at least these writes, and a text exactly these.
	Vector crdt.Vector

	s         *Service
	rollbacks uint64 // the number of database rollbacks before the request read any data
}

// NotReadyError means that the region serves no records at present (I13).
type NotReadyError struct{ Reason string }

func (e *NotReadyError) Error() string { return e.Reason }

// BehindError means that the region has not applied a version vector in time. Nothing was written.
type BehindError struct {
	Applied       crdt.Vector
	UnknownRegion string // a region in the vector that does not exist, or ""
	cause         error  // may be a *region.UnreachableError
}

func (e *BehindError) Unwrap() error { return e.cause }

func (e *BehindError) Error() string { return "the region has applied only " + e.Applied.String() }

// ErrRolledBack means that the database was replaced during a read. The data may be older than its version vector.
var ErrRolledBack = errors.New("the region's database was rolled back")

// Begin starts a request. After a *NotReadyError the request may still View an operator's data, but no records.
func (s *Service) Begin(o Options) (Request, error) {
	// Read the rollback count first. An earlier rollback fails the readiness check, and a later one changes the count.
	r := Request{Options: o, s: s, rollbacks: s.Positions.DatabaseRollbackCount()}
	if ok, reason := s.Positions.Ready(); !ok {
		return r, &NotReadyError{reason}
	}
	return r, nil
}

// View waits for MinVector, sets Vector and calls read. After ErrRolledBack the caller must discard what it has read.
func (r *Request) View(ctx context.Context, read func() error) error {
	err := r.WaitForMinVector(ctx)
	if err == nil {
		r.Vector = r.s.Positions.Vector() // Take the vector before reading, so that the data is at least as new.
		err = read()
	}
	return cmp.Or(r.checkRollback(), err)
}

func (r *Request) checkRollback() error {
	if r.s.Positions.DatabaseRollbackCount() != r.rollbacks {
		return ErrRolledBack
	}
	return nil
}

// WaitForMinVector waits until the region has applied MinVector, or returns a *BehindError.
func (r *Request) WaitForMinVector(ctx context.Context) error { return r.WaitApplied(ctx, r.MinVector) }

// WaitApplied is like WaitForMinVector for v. It waits even if v names an unknown region, which may have just joined.
func (r *Request) WaitApplied(ctx context.Context, v crdt.Vector) error {
	if v == nil || r.s.Positions.Vector().Covers(v) {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, r.MinVectorTimeout)
	defer cancel()
	if r.WaitsForUnreachable && r.s.Positions.WaitApplied(ctx, v) == nil {
		return nil
	}
	err := r.s.Positions.WaitAppliedOrUnreachable(ctx, v)
	if err == nil {
		return nil
	}
	behind := &BehindError{Applied: r.s.Positions.Vector(), cause: err}
	for _, log := range v.Origins() {
		if v[log] > 0 && !r.s.Positions.RegionExists(log.Region) {
			behind.UnknownRegion = cmp.Or(behind.UnknownRegion, log.Region)
		}
	}
	return behind
}
