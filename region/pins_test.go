package region_test

import (
	"testing"

	"github.com/pangea-db/pangea/region"
)

// A prefix holds for keys in both normalization forms. The one that is found is that of the key: clients compare it with others.
func TestPins_FindAPrefixInEachSpelling(t *testing.T) {
	const composed, apart = "M\u00fcller:", "Mu\u0308ller:"
	for _, c := range []struct{ pinned, key, want string }{
		{composed, composed + "ada", composed},
		{composed, apart + "ada", apart},
		{apart, composed + "ada", composed},
		{apart, apart + "ada", apart},
		{"Mu", composed, ""}, // ü is another character
		{"Muller:", composed, ""},
		{composed, "Muller:", ""},
		{"a:", "ab:", ""},
		{"a:", "a:", "a:"},
		{"a:", "\xff", ""},
		{"a:", "", ""},
	} {
		prefix, home := region.Pins{c.pinned: "eu", "other": "us"}.Find(c.key)
		if prefix != c.want || (home == "eu") != (c.want != "") {
			t.Errorf("%+q in %+q: got %+q in %q, want %+q", c.pinned, c.key, prefix, home, c.want)
		}
	}
}
