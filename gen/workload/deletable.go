package workload

import (
	"fmt"
	"math"
	"time"

	"github.com/pangea-db/pangea/internal/request"
)

// keyFamily says whether the workload deletes a record or lets it expire. Each mode uses a separate set of keys.
type keyFamily uint8

const (
	neverDeleted      keyFamily = iota // records are never deleted and never expire
	deletedAndReused                   // keys are deleted and rewritten throughout the run, even after their tombstones are purged
	deletedAndRotated                  // records are deleted, and new keys replace the old ones every Config.OpsPerKeyRotation operations
	expiring                           // records are deleted or expire, keys are replaced periodically, and some writes use If-Match
)

// noExpiry is the TTL of a write that clears a record's expiry.
const noExpiry time.Duration = math.MaxInt64

// drawFamily randomly chooses whether an operation targets a permanent, a deletable or an expiring record. If the run
// has only permanent records, it consumes no random number, so the rest of the random sequence is unaffected.
func (w *Workload) drawFamily(class Class) keyFamily {
	if w.cfg.Deletions+w.cfg.Expiries == 0 || class == Handle {
		return neverDeleted
	}
	switch n := w.rand.IntN(100); {
	case n < w.cfg.Deletions:
		return deletedAndReused + keyFamily(w.rand.IntN(2))
	case n < w.cfg.Deletions+w.cfg.Expiries:
		return expiring
	}
	return neverDeleted
}

// keyInfix returns the middle part of the key for operation i, such as "d3-". It gives each deletion mode its own keys,
// and changes periodically for the modes that switch to new keys.
func (w *Workload) keyInfix(f keyFamily, i uint64) string {
	switch f {
	case neverDeleted:
		return ""
	case deletedAndReused:
		return "d-"
	case deletedAndRotated:
		return fmt.Sprintf("d%d-", w.keyRotation(i))
	}
	return fmt.Sprintf("e%d-", w.keyRotation(i))
}

// keyRotation returns how many times the workload has switched to a new set of record keys before operation i.
func (w *Workload) keyRotation(i uint64) uint64 {
	if w.cfg.OpsPerKeyRotation == 0 {
		return 0
	}
	return i / w.cfg.OpsPerKeyRotation
}

// addDeletionOrExpiry randomly turns the write op into a deletion, or adds an expiry or an If-Match condition to it.
// The record's deletion mode determines which of these are possible.
func (w *Workload) addDeletionOrExpiry(f keyFamily, rank uint64, op *Op) {
	if f == neverDeleted {
		return
	}
	n := w.rand.IntN(20)
	if n == 0 || n < 4 && f != expiring {
		*op = Op{Index: op.Index, Class: op.Class, Key: op.Key, Kind: Delete, Deletable: true, Request: request.Delete(op.Class.String(), op.Key)}
		return
	}
	if w.cfg.MaxPrefsFields > 0 && op.Class == Prefs && rank == 1 && n >= 17 {
		op.Request = request.PatchPrefs(op.Key, w.widePatch(op.Index))
	}
	if f != expiring {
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

// widePatch returns a JSON patch that sets up to maxPatchFields consecutive fields of a preferences record, starting at
// a random field.
func (w *Workload) widePatch(index uint64) []byte {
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
