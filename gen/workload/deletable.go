package workload

import (
	"fmt"
	"math"
	"time"

	"github.com/pangea-db/pangea/internal/request"
)

// deletionMode says whether the workload deletes a record or lets it expire. Each mode uses a separate set of keys.
type deletionMode uint8

const (
	neverDeleted           deletionMode = iota // records are never deleted and never expire
	deletedWithKeyReuse                        // keys are deleted and rewritten throughout the run, even after their tombstones are purged
	deletedWithKeyRotation                     // records are deleted, and new keys replace the old ones every Config.OpsPerKeyRotation operations
	deletedOrExpiring                          // records are deleted or expire, keys are replaced periodically, and some writes use If-Match
)

// noExpiry is the TTL of a write that clears a record's expiry.
const noExpiry time.Duration = math.MaxInt64

// randomDeletionMode randomly chooses whether an operation targets a permanent, a deletable or an expiring record. If the run
// has only permanent records, it consumes no random number, so the rest of the random sequence is unaffected.
func (w *Workload) randomDeletionMode(class DataClass) deletionMode {
	if w.cfg.DeletablePercent+w.cfg.ExpiringPercent == 0 || class == Handle {
		return neverDeleted
	}
	switch n := w.rand.IntN(100); {
	case n < w.cfg.DeletablePercent:
		return deletedWithKeyReuse + deletionMode(w.rand.IntN(2))
	case n < w.cfg.DeletablePercent+w.cfg.ExpiringPercent:
		return deletedOrExpiring
	}
	return neverDeleted
}

// keyPartForDeletionMode returns the middle part of the key for operation i, such as "d3-". It gives each deletion mode its own keys,
// and changes periodically for the modes that switch to new keys.
func (w *Workload) keyPartForDeletionMode(f deletionMode, i uint64) string {
	switch f {
	case neverDeleted:
		return ""
	case deletedWithKeyReuse:
		return "d-"
	case deletedWithKeyRotation:
		return fmt.Sprintf("d%d-", w.keyRotationCount(i))
	}
	return fmt.Sprintf("e%d-", w.keyRotationCount(i))
}

// keyRotationCount returns how many times the workload has switched to a new set of record keys before operation i.
func (w *Workload) keyRotationCount(i uint64) uint64 {
	if w.cfg.OpsPerKeyRotation == 0 {
		return 0
	}
	return i / w.cfg.OpsPerKeyRotation
}

// mixDeletionsIntoOp randomly turns the write op into a deletion, or adds an expiry or an If-Match condition to it.
// The record's deletion mode determines which of these are possible.
func (w *Workload) mixDeletionsIntoOp(f deletionMode, rank uint64, op *Op) {
	if f == neverDeleted {
		return
	}
	n := w.rand.IntN(20)
	if n == 0 || n < 4 && f != deletedOrExpiring {
		*op = Op{Index: op.Index, Class: op.Class, Key: op.Key, Kind: Delete, RecordMayBeDeleted: true, Request: request.Delete(op.Class.String(), op.Key)}
		return
	}
	if w.cfg.MaxPrefsFields > 0 && op.Class == Prefs && rank == 1 && n >= 17 {
		op.Request = request.PatchPrefs(op.Key, w.largePrefsPatch(op.Index))
	}
	if f != deletedOrExpiring {
		return
	}
	if op.expiryWindow = [4]time.Duration{2: time.Second, 3: 4 * time.Second}[rank%4]; op.expiryWindow > 0 {
		return
	}
	op.ifMatch = w.rand.IntN(4) == 0
	switch {
	case n < 6:
		op.ttl = time.Second + time.Duration(w.rand.Int64N(int64(7*time.Second)))
	case n < 9:
		op.ttl = 365 * 24 * time.Hour
	case n < 11:
		op.ttl = noExpiry
	}
}

// maxPatchFields is the most fields that a region accepts in one patch.
const maxPatchFields = 1000

// largePrefsPatch returns a JSON patch that sets up to maxPatchFields consecutive fields of a preferences record, starting at
// a random field.
func (w *Workload) largePrefsPatch(index uint64) []byte {
	first, patch := w.rand.IntN(max(w.cfg.MaxPrefsFields-maxPatchFields, 0)+1), []byte{'{'}
	for field := range min(w.cfg.MaxPrefsFields, maxPatchFields) {
		patch = fmt.Appendf(patch, `"w%d":%d,`, first+field, index)
	}
	patch[len(patch)-1] = '}'
	return patch
}

// SetExpiryAndCondition sets the request's X-Expires and If-Match headers, given the time of sending. Call it after
// ReplaceRandomWords, which rebuilds the request.
func (op *Op) SetExpiryAndCondition(now time.Time) {
	op.Request.IfMatch = op.ifMatch
	if op.expiryWindow > 0 { // expire at the end of a fixed window, like a rate limiter, so that writes race with the expiry
		op.ttl = now.Truncate(op.expiryWindow).Add(op.expiryWindow).Sub(now)
	}
	switch op.ttl {
	case 0:
	case noExpiry:
		op.Request.Expires = "never"
	default:
		op.Request.Expires = now.Add(op.ttl).UTC().Truncate(time.Millisecond).Format(time.RFC3339Nano)
	}
}
