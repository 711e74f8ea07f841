package search

import (
	"encoding/hex"
	"io"
	"regexp"
	"strings"
	"testing"
	"testing/iotest"
)

// A marker is found in whatever parts a text comes, in binary columns as Postgres shows them, and not in half.
func TestMarkers_AreFound(t *testing.T) {
	token := NewMarkerPrefix(1)
	first, second := token.Marker(0), token.Marker(1)
	text := "a" + first + second + "b" + string(token) + "0000"
	for name, from := range map[string]io.Reader{
		"at once": strings.NewReader(text), "byte by byte": iotest.OneByteReader(strings.NewReader(text)), "in halves": iotest.HalfReader(strings.NewReader(text)),
	} {
		found := MarkerSet{}
		r := token.ScanReader(from, func(text []byte) { token.FindMarkers(text, found) })
		if _, err := io.CopyBuffer(struct{ io.Writer }{io.Discard}, r, make([]byte, 20)); err != nil {
			t.Fatal(err)
		}
		if len(found) != 2 || !found[0] || !found[1] {
			t.Errorf("%s: found %v, want 0 and 1", name, found)
		}
	}
	found := MarkerSet{}
	for _, shown := range regexp.MustCompile(token.markerRegexp()).FindAllString(`(\x00`+hex.EncodeToString([]byte(second))+`,"`+first+`")`, -1) {
		token.addMatch(shown, found)
	}
	if len(found) != 2 {
		t.Errorf("in a row it found %v, want 0 and 1", found)
	}
}
