package bench

import (
	"math/rand/v2"
	"strconv"

	"github.com/pangea-db/pangea/region"
)

// GroupCommitSizes lists the numbers of writes per group commit to benchmark: for an idle region, a few clients, a heavy load, and
// a bulk batch.
var GroupCommitSizes = []int{1, 50, 200, 1000}

const (
	// KeysPerClass is the number of keys per class. They are chosen by a Zipf distribution, as in package gen.
	KeysPerClass = 10_000_000
	zipfExponent = 1.1

	// numPregeneratedWrites is the number of writes that are generated before a benchmark begins. The benchmark cycles
	// through them.
	numPregeneratedWrites = 1 << 16

	// sampleJSONValue is the JSON value written to profiles and fields.
	sampleJSONValue = `{"name":"Ada Lovelace","mail":"ada@example.org"}`
)

// WriteSequence is an endless sequence of writes in the load generator's default mix: 50 % counter increments, 20 %
// profile puts, 15 % tag additions and 15 % single-field patches of prefs.
type WriteSequence struct {
	all  []region.Write
	next int
}

// NewWriteSequence returns the sequence of writes that seed determines.
func NewWriteSequence(seed uint64) *WriteSequence {
	r := rand.New(rand.NewPCG(seed, seed))
	keys := rand.NewZipf(r, zipfExponent, 1, KeysPerClass-1)
	w := &WriteSequence{all: make([]region.Write, numPregeneratedWrites)}
	for i := range w.all {
		w.all[i] = randomWrite(r, KeyOfRank(keys.Uint64()))
	}
	return w
}

// KeyOfRank returns the key with the given popularity rank.
func KeyOfRank(rank uint64) string { return "user:" + strconv.FormatUint(rank, 10) }

func randomWrite(r *rand.Rand, key string) region.Write {
	name := "n" + strconv.Itoa(r.IntN(8))
	switch share := r.IntN(100); {
	case share < 50:
		return region.Write{Op: region.IncrCounter, Key: key, Amount: 1}
	case share < 70:
		return region.Write{Op: region.PutProfile, Key: key, Value: sampleJSONValue}
	case share < 85:
		return region.Write{Op: region.AddTag, Key: key, Member: name}
	default:
		return region.Write{Op: region.PatchPrefs, Key: key, Fields: []region.Field{{Name: name, Value: sampleJSONValue}}}
	}
}

// NextGroup returns the next n writes, which the caller must not modify. If fewer than n remain, the sequence restarts
// first.
func (w *WriteSequence) NextGroup(n int) []region.Write {
	if w.next+n > len(w.all) {
		w.next = 0
	}
	w.next += n
	return w.all[w.next-n : w.next]
}

// All returns all pregenerated writes, through which the sequence cycles.
func (w *WriteSequence) All() []region.Write { return w.all }
