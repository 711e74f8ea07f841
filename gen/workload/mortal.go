package workload

import (
	"fmt"
	"math"
	"time"

	"github.com/pangea-db/pangea/internal/request"
)

// family is what may happen to the records of some keys.
type family uint8

const (
	lasting  family = iota // nothing but writes
	reborn                 // they are deleted throughout the run: also long after a deletion was forgotten
	brief                  // they are deleted, and used for one generation
	expiring               // the same, and they get ends and conditions
)

// forever is how long a record lasts whose end is taken back.
const forever time.Duration = math.MaxInt64

// family draws that of an operation. It draws nothing in a run without deletions and expiries.
func (w *Workload) family(class Class) family {
	if w.cfg.Deletions+w.cfg.Expiries == 0 || class == Handle {
		return lasting
	}
	switch n := w.rand.IntN(100); {
	case n < w.cfg.Deletions:
		return reborn + family(w.rand.IntN(2))
	case n < w.cfg.Deletions+w.cfg.Expiries:
		return expiring
	}
	return lasting
}

// infix is what keeps the keys of a family, and of the generation of operation i, apart.
func (w *Workload) infix(f family, i uint64) string {
	switch f {
	case lasting:
		return ""
	case reborn:
		return "d-"
	case brief:
		return fmt.Sprintf("d%d-", w.generation(i))
	}
	return fmt.Sprintf("e%d-", w.generation(i))
}

// generation is that of operation i.
func (w *Workload) generation(i uint64) uint64 {
	if w.cfg.Generation == 0 {
		return 0
	}
	return i / w.cfg.Generation
}

// endanger turns some writes of a family into deletions, and gives others an end or a condition.
func (w *Workload) endanger(f family, rank uint64, op *Op) {
	if f == lasting {
		return
	}
	n := w.rand.IntN(20)
	if n == 0 || n < 4 && f != expiring {
		*op = Op{Index: op.Index, Class: op.Class, Key: op.Key, Kind: Delete, Mortal: true, Request: request.Delete(op.Class.String(), op.Key)}
		return
	}
	if w.cfg.Wide > 0 && op.Class == Prefs && rank == 1 && n >= 17 {
		op.Request = request.PatchPrefs(op.Key, w.widePatch(op.Index))
	}
	if f != expiring {
		return
	}
	if op.window = [4]time.Duration{2: time.Second, 3: 4 * time.Second}[rank%4]; op.window > 0 {
		return
	}
	op.ifMatch = w.rand.IntN(4) == 0
	switch {
	case n < 6:
		op.lasts = time.Second + time.Duration(w.rand.Int64N(int64(7*time.Second)))
	case n < 9:
		op.lasts = 365 * 24 * time.Hour
	case n < 11:
		op.lasts = forever
	}
}

// patchFields is the most fields that a region accepts in one patch.
const patchFields = 1000

// widePatch sets a range of the fields of a wide record.
func (w *Workload) widePatch(index uint64) []byte {
	first, patch := w.rand.IntN(max(w.cfg.Wide-patchFields, 0)+1), []byte{'{'}
	for field := range min(w.cfg.Wide, patchFields) {
		patch = fmt.Appendf(patch, `"w%d":%d,`, first+field, index)
	}
	patch[len(patch)-1] = '}'
	return patch
}

// Stipulate gives the request the end and the condition of the operation, which is sent now. It comes after Revise.
func (op *Op) Stipulate(now time.Time) {
	op.Request.IfMatch = op.ifMatch
	if op.window > 0 { // as a rate limiter does, so that writes come close to the expiry
		op.lasts = now.Truncate(op.window).Add(op.window).Sub(now)
	}
	switch op.lasts {
	case 0:
	case forever:
		op.Request.Expires = "never"
	default:
		op.Request.Expires = now.Add(op.lasts).UTC().Truncate(time.Millisecond).Format(time.RFC3339Nano)
	}
}
