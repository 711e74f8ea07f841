package workload

import (
	"fmt"
	"math"
	"time"

	"github.com/pangea-db/pangea/internal/request"
)

// keyFamily groups keys by whether their records are deleted or expire.
type keyFamily uint8

const (
	neverDeleted      keyFamily = iota // records are only written
	deletedAndReused                   // keys are deleted and rewritten throughout the run, even after their tombstones are purged
	deletedAndRotated                  // records are deleted, and their keys are used for one rotation only
	expiring                           // like deletedAndRotated, and writes also carry expiries and If-Match
)

// noExpiry is the TTL of a write that clears a record's expiry.
const noExpiry time.Duration = math.MaxInt64

// drawFamily returns a random key family. It consumes no random numbers in a run without deletions and expiries.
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

// keyInfix returns the part of operation i's key that separates key families and rotations.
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

// keyRotation returns how many times the keys have been rotated before operation i.
func (w *Workload) keyRotation(i uint64) uint64 {
	if w.cfg.OpsPerKeyRotation == 0 {
		return 0
	}
	return i / w.cfg.OpsPerKeyRotation
}

// addDeletionOrExpiry randomly turns the write op into a deletion, or adds an expiry or If-Match, as far as family f
// allows.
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

// widePatch returns a patch that sets a random range of fields of a large prefs record.
func (w *Workload) widePatch(index uint64) []byte {
	first, patch := w.rand.IntN(max(w.cfg.MaxPrefsFields-maxPatchFields, 0)+1), []byte{'{'}
	for field := range min(w.cfg.MaxPrefsFields, maxPatchFields) {
		patch = fmt.Appendf(patch, `"w%d":%d,`, first+field, index)
	}
	patch[len(patch)-1] = '}'
	return patch
}

// SetExpiryAndCondition sets X-Expires and If-Match for a request that is sent at now. Call it after Revise, which
// replaces the request.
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
