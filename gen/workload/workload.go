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
	Seed   uint64  `json:"seed"`
	Keys   uint64  `json:"keys"`   // number of distinct keys per data class
	Zipf   float64 `json:"zipf"`   // exponent of the Zipf distribution of key popularity; must be above 1
	Mix    Mix     `json:"mix"`    // relative share of the operations for each data class
	Reads  int     `json:"reads"`  // percentage of operations that read, 0 to 100
	Prefix string  `json:"prefix"` // prefix of every key, which separates runs

	// ReleaseHandles makes a quarter of the writes to handles (unique names) releases instead of claims. It also
	// reduces the number of competing users, because only the holder's release succeeds.
	Releases bool `json:"releases,omitempty"`

	// DeletablePercent is the percentage of operations on records that are occasionally deleted. ExpiringPercent is the
	// percentage on records that also get a TTL. Each kind of record has its own keys. Neither applies to handles
	// (unique names).
	Deletions int `json:"deletions,omitempty"`
	Expiries  int `json:"expiries,omitempty"`

	// MaxPrefsFields, if positive, makes the workload create large records. The most popular deletable preferences
	// records then gain up to this many fields, at most 1,000 per write.
	MaxPrefsFields int `json:"wide,omitempty"`

	// Atomic is the percentage of operations on the records that atomic batches write. These operations use separate
	// keys and ignore Mix. DeletablePercent and ExpiringPercent apply to the remaining operations.
	Atomic int `json:"atomic,omitempty"`

	// OpsPerKeyRotation is the number of operations after which the workload switches to new keys. This applies to the
	// records of atomic batches, to expiring records, and to half of the deletable records. Zero means never.
	OpsPerKeyRotation uint64 `json:"generation,omitempty"`
}

// Workload generates the operations of one run. It is not safe for concurrent use.
type Workload struct {
	cfg    Config
	source *rand.PCG // seeded anew for each operation
	rand   *rand.Rand
	zipf   *rand.Zipf
	op     Op // scratch space for OpAt, where a local variable would escape to the heap
}

// New validates cfg and returns its Workload.
func New(cfg Config) (*Workload, error) {
	switch {
	case cfg.Keys == 0:
		return nil, errors.New("keys: want at least 1")
	case !(cfg.Zipf > 1) || cfg.Zipf > 100:
		return nil, fmt.Errorf("zipf: %v is out of range: the exponent must lie above 1, up to 100", cfg.Zipf)
	case cfg.Mix.total() == 0:
		return nil, errors.New("mix: give at least one class a share")
	case cfg.Reads < 0 || cfg.Reads > 100:
		return nil, fmt.Errorf("reads: %d is no percentage: want 0 to 100", cfg.Reads)
	case cfg.Deletions < 0 || cfg.Expiries < 0 || cfg.Deletions+cfg.Expiries > 100:
		return nil, fmt.Errorf("deletions and expiries: %d and %d are no percentages: want 0 to 100 together", cfg.Deletions, cfg.Expiries)
	case cfg.Atomic < 0 || cfg.Atomic > 100:
		return nil, fmt.Errorf("atomic: %d is no percentage: want 0 to 100", cfg.Atomic)
	case len(cfg.Prefix) > 128 || !utf8.ValidString(cfg.Prefix) || strings.ContainsFunc(cfg.Prefix, unicode.IsControl):
		return nil, fmt.Errorf("prefix: %q must be at most 128 bytes of UTF-8 without control characters", cfg.Prefix)
	}
	w := &Workload{cfg: cfg, source: rand.NewPCG(0, 0)}
	w.rand = rand.New(w.source)
	// rand.Zipf samples by rejection-inversion, without a table of the keys:
	// W. Hörmann and G. Derflinger, "Rejection-inversion to generate variates
	// from monotone discrete distributions", ACM TOMACS 6(3), 1996. It keeps no
	// state between draws, so reseeding the source is enough to make OpAt pure.
	w.zipf = rand.NewZipf(w.rand, cfg.Zipf, 1, cfg.Keys-1)
	return w, nil
}

// At returns the i-th operation of the run. The result depends only on the Config and i.
func (w *Workload) At(i uint64) Op {
	w.source.Seed(scramble(w.cfg.Seed), scramble(i))
	// The order of the random draws must not change. The key is drawn first, so that runs with different mixes use the
	// same keys.
	rank := w.zipf.Uint64() + 1
	class := w.cfg.Mix.pick(w.rand.IntN(w.cfg.Mix.total()))
	read := w.rand.IntN(100) < w.cfg.Reads
	if w.cfg.Atomic > 0 && w.rand.IntN(100) < w.cfg.Atomic {
		op := w.drawGroupOp(BatchGroup(fmt.Sprintf("%sb%d-%d", w.cfg.Prefix, w.keyRotation(i), rank)), read)
		op.Index = i
		return op
	}
	family := w.drawFamily(class)
	op := Op{Index: i, Class: class, Key: fmt.Sprintf("%s%s%d", w.cfg.Prefix, w.keyInfix(family, i), rank), Deletable: family != neverDeleted}
	if read {
		op.Kind, op.Request = Read, request.Read(class.String(), op.Key)
		return op
	}
	w.op = op
	class.rules().draw(w, &w.op)
	w.addDeletionOrExpiry(family, rank, &w.op)
	return w.op
}

// scramble is the finaliser of SplitMix64. It decorrelates consecutive operations, because PCG's first outputs are
// similar for similar seeds.
func scramble(x uint64) uint64 {
	x += 0x9e3779b97f4a7c15
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}
