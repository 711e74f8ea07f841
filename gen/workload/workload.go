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
	Keys   uint64  `json:"keys"`   // how many keys a class has
	Zipf   float64 `json:"zipf"`   // exponent of the keys' popularity, above 1
	Mix    Mix     `json:"mix"`    // shares of the classes
	Reads  int     `json:"reads"`  // percentage of operations that read, 0 to 100
	Prefix string  `json:"prefix"` // what every key starts with, so that a run has its own

	Releases bool `json:"releases,omitempty"` // one for three claims, of few claimants: of a handle that another has they are refused

	// Deletions and Expiries are the percentages of operations on records that are deleted now and then, and on those that
	// get an end too. Both have keys of their own, and no handles.
	Deletions int `json:"deletions,omitempty"`
	Expiries  int `json:"expiries,omitempty"`

	// Wide is how many fields the most popular of these prefs can get, up to 1,000 in one patch. Defaults to a few.
	Wide int `json:"wide,omitempty"`

	// Atomic is the percentage of operations on records that atomic batches write, and on their names: see Circle. These have keys of
	// their own, whatever Mix says. Deletions and Expiries are percentages of the rest.
	Atomic int `json:"atomic,omitempty"`

	// Generation is after how many operations most of these keys are replaced by new ones. Defaults to never.
	Generation uint64 `json:"generation,omitempty"`
}

// Workload makes the operations of one run. It is used by one goroutine.
type Workload struct {
	cfg    Config
	source *rand.PCG // seeded anew for each operation
	rand   *rand.Rand
	zipf   *rand.Zipf
	op     Op // that is being drawn: a variable of At would be allocated each time
}

// New validates the Config.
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
	// state between draws, so reseeding the source is enough to make At pure.
	w.zipf = rand.NewZipf(w.rand, cfg.Zipf, 1, cfg.Keys-1)
	return w, nil
}

// At returns operation i.
func (w *Workload) At(i uint64) Op {
	w.source.Seed(scramble(w.cfg.Seed), scramble(i))
	// The order of the draws is part of the format: class and kind do not move
	// the key, so runs that differ in their mix still meet on the same keys.
	rank := w.zipf.Uint64() + 1
	class := w.cfg.Mix.pick(w.rand.IntN(w.cfg.Mix.total()))
	read := w.rand.IntN(100) < w.cfg.Reads
	if w.cfg.Atomic > 0 && w.rand.IntN(100) < w.cfg.Atomic {
		op := w.atomic(Circle(fmt.Sprintf("%sb%d-%d", w.cfg.Prefix, w.generation(i), rank)), read)
		op.Index = i
		return op
	}
	family := w.family(class)
	op := Op{Index: i, Class: class, Key: fmt.Sprintf("%s%s%d", w.cfg.Prefix, w.infix(family, i), rank), Mortal: family != lasting}
	if read {
		op.Kind, op.Request = Read, request.Read(class.String(), op.Key)
		return op
	}
	w.op = op
	class.rules().draw(w, &w.op)
	w.endanger(family, rank, &w.op)
	return w.op
}

// scramble is the finaliser of SplitMix64. PCG's first outputs are alike for
// seeds that are; those of neighbouring operations must not be.
func scramble(x uint64) uint64 {
	x += 0x9e3779b97f4a7c15
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}
