package bench

import (
	"math/rand/v2"
	"strconv"

	"github.com/pangea-db/pangea/region"
)

// Sizes lists the numbers of writes per group commit to benchmark: for an idle region, a few clients, a heavy load, and
// a bulk batch.
var Sizes = []int{1, 50, 200, 1000}

const (
	// Keys is the number of keys per class. They are chosen by a Zipf distribution, as in package gen.
	Keys = 10_000_000
	zipf = 1.1

	// numPregeneratedWrites is the number of writes that are generated before a benchmark begins. The benchmark cycles
	// through them.
	drawn = 1 << 16

	// value is the JSON value written to profiles and fields.
	value = `{"name":"Ada Lovelace","mail":"ada@example.org"}`
)

// WriteSequence is an endless sequence of writes in the load generator's default mix: 50 % counter increments, 20 %
// profile puts, 15 % tag additions and 15 % single-field patches of prefs.
type Writes struct {
	all  []region.Write
	next int
}

// NewWrites returns the sequence of writes that seed determines.
func NewWrites(seed uint64) *Writes {
	r := rand.New(rand.NewPCG(seed, seed))
	keys := rand.NewZipf(r, zipf, 1, Keys-1)
	w := &Writes{all: make([]region.Write, drawn)}
	for i := range w.all {
		w.all[i] = write(r, Key(keys.Uint64()))
	}
	return w
}

// Key returns the key with the given popularity rank.
func Key(rank uint64) string { return "user:" + strconv.FormatUint(rank, 10) }

func write(r *rand.Rand, key string) region.Write {
	name := "n" + strconv.Itoa(r.IntN(8))
	switch share := r.IntN(100); {
	case share < 50:
		return region.Write{Op: region.IncrCounter, Key: key, Amount: 1}
	case share < 70:
		return region.Write{Op: region.PutProfile, Key: key, Value: value}
	case share < 85:
		return region.Write{Op: region.AddTag, Key: key, Member: name}
	default:
		return region.Write{Op: region.PatchPrefs, Key: key, Fields: []region.Field{{Name: name, Value: value}}}
	}
}

// Group returns the next n writes, which the caller must not modify. If fewer than n remain, the sequence restarts
// first.
func (w *Writes) Group(n int) []region.Write {
	if w.next+n > len(w.all) {
		w.next = 0
	}
	w.next += n
	return w.all[w.next-n : w.next]
}

// All returns all pregenerated writes, through which the sequence cycles.
func (w *Writes) All() []region.Write { return w.all }
