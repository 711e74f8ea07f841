package workload

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/pangea-db/pangea/internal/request"
)

// Config describes a run's operations; equal Configs describe equal runs.
type Config struct {
	Seed         uint64   `json:"seed"`
	KeysPerClass uint64   `json:"keys"`   // number of distinct keys per data class
	ZipfExponent float64  `json:"zipf"`   // exponent of the Zipf distribution of key popularity; must be above 1
	Mix          ClassMix `json:"mix"`    // relative share of the operations for each data class
	ReadPercent  int      `json:"reads"`  // percentage of operations that read, 0 to 100
	KeyPrefix    string   `json:"prefix"` // prefix of every key, which separates runs

	// ReleaseHandles makes a quarter of the writes to handles (unique names) releases instead of claims. It also
	// reduces the number of competing users, because only the holder's release succeeds.
	ReleaseHandles bool `json:"releases,omitempty"`

	// DeletablePercent is the percentage of operations on records that are occasionally deleted. ExpiringPercent is the
	// percentage on records that also get a TTL. Each kind of record has its own keys. Neither applies to handles
	// (unique names).
	DeletablePercent int `json:"deletions,omitempty"`
	ExpiringPercent  int `json:"expiries,omitempty"`

	// MaxPrefsFields, if positive, makes the workload create large records. The most popular deletable preferences
	// records then gain up to this many fields, at most 1,000 per write.
	MaxPrefsFields int `json:"wide,omitempty"`

	// AtomicBatchPercent is the percentage of operations on the records that atomic batches write. These operations use separate
	// keys and ignore Mix. DeletablePercent and ExpiringPercent apply to the remaining operations.
	AtomicBatchPercent int `json:"atomic,omitempty"`

	// OpsPerKeyRotation is the number of operations after which the workload switches to new keys. This applies to the
	// records of atomic batches, to expiring records, and to half of the deletable records. Zero means never.
	OpsPerKeyRotation uint64 `json:"generation,omitempty"`
}

// Workload generates the operations of one run. It is not safe for concurrent use.
type Workload struct {
	cfg       Config
	source    *rand.PCG // seeded anew for each operation
	rand      *rand.Rand
	zipf      *rand.Zipf
	scratchOp Op // scratch space for OpAt, where a local variable would escape to the heap
}

// New validates cfg and returns its Workload.
func New(cfg Config) (*Workload, error) {
	switch {
	case cfg.KeysPerClass == 0:
		return nil, errors.New("keys: want at least 1")
	case !(cfg.ZipfExponent > 1) || cfg.ZipfExponent > 100:
		return nil, fmt.Errorf("zipf: %v is out of range: the exponent must lie above 1, up to 100", cfg.ZipfExponent)
	case cfg.Mix.totalWeight() == 0:
		return nil, errors.New("mix: give at least one class a share")
	case cfg.ReadPercent < 0 || cfg.ReadPercent > 100:
		return nil, fmt.Errorf("reads: %d is no percentage: want 0 to 100", cfg.ReadPercent)
	case cfg.DeletablePercent < 0 || cfg.ExpiringPercent < 0 || cfg.DeletablePercent+cfg.ExpiringPercent > 100:
		return nil, fmt.Errorf("deletions and expiries: %d and %d are no percentages: want 0 to 100 together", cfg.DeletablePercent, cfg.ExpiringPercent)
	case cfg.AtomicBatchPercent < 0 || cfg.AtomicBatchPercent > 100:
		return nil, fmt.Errorf("atomic: %d is no percentage: want 0 to 100", cfg.AtomicBatchPercent)
	case len(cfg.KeyPrefix) > 128 || !utf8.ValidString(cfg.KeyPrefix) || strings.ContainsFunc(cfg.KeyPrefix, unicode.IsControl):
		return nil, fmt.Errorf("prefix: %q must be at most 128 bytes of UTF-8 without control characters", cfg.KeyPrefix)
	}
	w := &Workload{cfg: cfg, source: rand.NewPCG(0, 0)}
	w.rand = rand.New(w.source)
	// rand.Zipf samples by rejection-inversion, without a table of the keys:
	// W. Hörmann and G. Derflinger, "Rejection-inversion to generate variates
	// from monotone discrete distributions", ACM TOMACS 6(3), 1996. It keeps no
	// state between draws, so reseeding the source is enough to make OpAt pure.
	w.zipf = rand.NewZipf(w.rand, cfg.ZipfExponent, 1, cfg.KeysPerClass-1)
	return w, nil
}

// OpAt returns the i-th operation of the run. The result depends only on the Config and i.
func (w *Workload) OpAt(i uint64) Op {
	w.source.Seed(splitMix64(w.cfg.Seed), splitMix64(i))
	// The order of the random draws must not change. The key is drawn first, so that runs with different mixes use the
	// same keys.
	rank := w.zipf.Uint64() + 1
	class := w.cfg.Mix.pickClass(w.rand.IntN(w.cfg.Mix.totalWeight()))
	read := w.rand.IntN(100) < w.cfg.ReadPercent
	if w.cfg.AtomicBatchPercent > 0 && w.rand.IntN(100) < w.cfg.AtomicBatchPercent {
		op := w.randomRecordGroupOp(RecordGroupKey(fmt.Sprintf("%sb%d-%d", w.cfg.KeyPrefix, w.keyRotationCount(i), rank)), read)
		op.Index = i
		return op
	}
	family := w.randomDeletionMode(class)
	op := Op{Index: i, Class: class, Key: fmt.Sprintf("%s%s%d", w.cfg.KeyPrefix, w.keyPartForDeletionMode(family, i), rank), RecordMayBeDeleted: family != neverDeleted}
	if read {
		op.Kind, op.Request = Read, request.Read(class.String(), op.Key)
		return op
	}
	w.scratchOp = op
	class.funcs().fillRandomWrite(w, &w.scratchOp)
	w.mixDeletionsIntoOp(family, rank, &w.scratchOp)
	return w.scratchOp
}

// splitMix64 is the finaliser of SplitMix64. It decorrelates consecutive operations, because PCG's first outputs are
// similar for similar seeds.
func splitMix64(x uint64) uint64 {
	x += 0x9e3779b97f4a7c15
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}
