package service

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/contract"
	"github.com/pangea-db/pangea/region/escrow"
	"github.com/pangea-db/pangea/region/handles"
	"github.com/pangea-db/pangea/region/index"
	"github.com/pangea-db/pangea/region/topology"
)

// Writer commits writes. After region.ErrUnavailable the write had no effect; after region.ErrUnknownOutcome it may have taken
// effect.
type Writer interface {
	Do(ctx context.Context, w region.Write) (region.Result, error)
	// DoAll commits writes in order per key, each with its own result or error.
	DoAll(ctx context.Context, ws []region.Write) ([]region.Result, []error)
}

// Reader reads committed state. ok is false if there is no such record. Only List filters out expired records.
type Reader interface {
	Profile(ctx context.Context, key string) (value string, etag region.ETag, ok bool, err error)
	// Counter returns "" if there is no such counter.
	Counter(ctx context.Context, key string) (value string, err error)
	Tags(ctx context.Context, key string) ([]string, error)
	// TagPage returns a part of a set, with the size and the expiry of the set.
	TagPage(ctx context.Context, key string, q region.TagQuery) (region.Item, error)
	Prefs(ctx context.Context, key string) (fields []region.Field, etag region.ETag, ok bool, err error)
	// Text returns the content of a collaborative text, and the version vector of that content. The content is current:
	// the region has applied no later edit of this text.
	Text(ctx context.Context, key string) (value string, at crdt.Vector, err error)
	Stock(ctx context.Context, key string) (crdt.Stock, error)
	Expires(ctx context.Context, ref region.Ref) (region.Expiry, error)
	// List and Read return up to about maxBytes of records from one database snapshot. The keys of tagQueries are indexes in refs.
	List(ctx context.Context, r region.Range, maxBytes int) (region.Page, error)
	Read(ctx context.Context, refs []region.Ref, tagQueries map[int]region.TagQuery, maxBytes int) (region.Page, error)
}

// IndexReader queries secondary indexes. Until an index is complete, the error is an *index.BuildingError.
type IndexReader interface {
	QueryIndex(ctx context.Context, scan index.Scan, maxBytes int) (region.Page, error)
	CountIndex(ctx context.Context, scan index.Scan) (int, region.Page, error)
}

// ReplicationProgress reports the replication progress of this region and its peers.
type ReplicationProgress interface {
	Vector() crdt.Vector
	// DatabaseRollbackCount counts how often the database has lost applied log entries, as when a backup is restored.
	DatabaseRollbackCount() uint64
	// ShortenVector compacts a version vector that lists very many logs. A read that waits for the shorter vector sees the
	// same writes as a read that waits for v.
	ShortenVector(v crdt.Vector) crdt.Vector
	WaitApplied(ctx context.Context, v crdt.Vector) error
	WaitStored(ctx context.Context, v crdt.Vector, all bool) error
	// These two waits also end with a *region.UnreachableError, even if ctx has ended before.
	WaitAppliedOrUnreachable(ctx context.Context, v crdt.Vector) error
	WaitStoredOrUnreachable(ctx context.Context, v crdt.Vector, all bool) error
	// BeginSet and EndSet enclose writes that set counters and stock; see position.Tracker.BeginSet.
	BeginSet(ctx context.Context) (blockingPeer string)
	EndSet(inDoubt bool)
	Reachable(region string) bool
	// RegionExists returns false if no region of that name is known.
	RegionExists(region string) bool
	// WorldClock returns the cluster-wide time, which determines whether a record has expired.
	WorldClock() time.Time
	Ready() (ok bool, reason string)
}

// Service serves the reads and writes of one region. It has no state of its own.
type Service struct {
	Region    string
	Topology  func() *topology.Topology // returns the current topology
	Writer    Writer
	Reader    Reader
	Indexes   IndexReader
	Positions ReplicationProgress
	Handles   *handles.Handles
	Escrow    *escrow.Manager
	Releaser  func() string // returns the region that releases frozen stock
}

// CheckRecord refuses an invalid key, and with a *region.PinnedError a record that only another region may store (I11).
// Reads and writes check this themselves. A front may call it to refuse a request before it receives the value.
func (s *Service) CheckRecord(ref region.Ref) error {
	return cmp.Or(contract.CheckKey(ref.Key), s.checkResidency(ref))
}

func (s *Service) checkResidency(ref region.Ref) error {
	if prefix, home := s.Topology().Pins.Find(ref.Key); home != "" && home != s.Region && ref.Class.Pinnable() {
		return &region.PinnedError{Prefix: prefix, Home: home}
	}
	return nil
}

// CheckErasure rejects an erasure with keys or prefixes that are pinned to another region, or to two regions.
func (s *Service) CheckErasure(subject region.Subject) error {
	var deletions []region.Write
	for _, key := range slices.Concat(subject.Prefixes, subject.Keys) {
		deletions = append(deletions, region.Write{Op: region.DeleteRecord, Key: key})
	}
	_, err := s.checkOneHome(deletions, func(_ int, home, other string) error {
		return contract.Unprocessable.WithDetail("Send two erasures: some of these keys are pinned to %s, and some to %s.", home, other)
	})
	return err
}

// checkOneHome rejects writes with keys that are pinned to another region. For keys that are pinned to two regions it returns
// the error of split, which gets the index and the home of the first pinned key, and the other home.
func (s *Service) checkOneHome(writes []region.Write, split func(first int, home, other string) error) (line int, err error) {
	pins, key, home := s.Topology().Pins, "", ""
	for i := range writes {
		switch _, at := pins.Find(writes[i].Key); {
		case at == "" || at == home || !writes[i].Class().Pinnable():
		case home == "":
			line, key, home = i, writes[i].Key, at
		default:
			return i, split(line, home, at)
		}
	}
	return line, s.checkResidency(region.Ref{Key: key})
}
