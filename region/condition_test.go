package region_test

import (
	"testing"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

func TestETag_DependsOnTheVisibleWrites(t *testing.T) {
	write := func(stamp crdt.Stamp, name string, epoch uint32, ordinal uint64) crdt.Register {
		return crdt.Register{Meta: crdt.Meta{Stamp: stamp, Origin: crdt.Origin{Region: name, Epoch: epoch}, Ordinal: ordinal}}
	}
	const none region.ETag = 0
	a, b, removed := write(1, "us", 1, 1), write(2, "us", 1, 1), write(3, "us", 1, 1)
	removed.Null = true
	seen := map[region.ETag]bool{}
	for i, tag := range []region.ETag{
		none, none.With("x", removed), none.With("x", a), none.With("y", a), none.With("x", b), none.With("x", write(1, "eu", 1, 1)),
		none.With("x", write(1, "us", 2, 1)), none.With("x", write(1, "us", 1, 2)), none.With("x", a).With("y", b), none.With("x", b).With("y", a),
	} {
		if seen[tag] || region.ParseETag(tag.String()) != tag {
			t.Errorf("record %d: the tag %s is repeated, or cannot be parsed", i, tag)
		}
		seen[tag] = true
	}
	for _, tag := range []region.ETag{none.With("x", a).With("y", b), none.With("z", removed).With("y", b).With("x", a), none.With("x", a).With("y", a).Replace("y", a, b)} {
		if want := "f246ee00442a5219"; tag.String() != want { // Clients keep tags across upgrades.
			t.Errorf("got %s, want %s", tag, want)
		}
	}
	for _, text := range []string{"", "unknown", "01", "1ffffffffffffffff"} {
		if tag := region.ParseETag(text); tag != none {
			t.Errorf("%q is parsed as %s", text, tag)
		}
	}
}

// The flags are stored, and older builds have written those below 8.
func TestRequestFlags_KeepTheirValues(t *testing.T) {
	for want, w := range map[region.RequestFlags]region.Write{
		1: {}, 2: {Expires: region.NeverExpires}, 3: {ExpiresAfter: time.Hour}, 7: {Expires: region.ExpiryAt(time.Now()), MustExist: true},
		9: {MustNotExist: true}, 17: {IfMatch: []region.ETag{1}},
	} {
		if got := w.RequestFlags(); got != want {
			t.Errorf("got %d, want %d", got, want)
		}
	}
}
