package search

import (
	"bytes"
	"encoding/hex"
	"fmt"
	"io"
	"math/rand/v2"
	"strconv"
)

// MarkerPrefix is the random prefix of all markers of one run. A marker is a unique string that is embedded in test data, so
// that copies of the data can be found.
type MarkerPrefix string

// MarkerSet is a set of markers (unique searchable strings), identified by their numbers.
type MarkerSet = map[int]bool

// markerDigits is the number of decimal digits that follow the random prefix in a marker string.
const markerDigits = 5

// NewMarkerPrefix derives a prefix of 12 lowercase characters from a random seed.
func NewMarkerPrefix(seed uint64) MarkerPrefix {
	r := rand.New(rand.NewPCG(seed, 0))
	token := make([]byte, 12)
	for i := range token {
		token[i] = byte('a' + r.IntN(26))
	}
	return MarkerPrefix(token)
}

// Marker returns the marker with the given number, which must be below 100,000.
func (t MarkerPrefix) Marker(number int) string {
	return fmt.Sprintf("%s%0*d", t, markerDigits, number)
}

// markerSize returns the length of a marker in bytes.
func (t MarkerPrefix) markerSize() int { return len(t) + markerDigits }

// FindMarkers collects the numbers of the marker strings that occur in text.
func (t MarkerPrefix) FindMarkers(text []byte, found MarkerSet) {
	for {
		i := bytes.Index(text, []byte(t))
		if i < 0 || len(text) < i+t.markerSize() {
			return
		}
		if number, err := strconv.Atoi(string(text[i+len(t) : i+t.markerSize()])); err == nil {
			found[number] = true
		}
		text = text[i+len(t):]
	}
}

// markerRegexp returns a regular expression that matches a marker in the text form of a Postgres row, where bytea appears in
// hexadecimal.
func (t MarkerPrefix) markerRegexp() string {
	return fmt.Sprintf(`(%s\d{%d}|%s(?:3\d){%[2]d})`, t, markerDigits, hex.EncodeToString([]byte(t)))
}

// addMatch records the marker that markerRegexp matched, decoding it from hexadecimal if necessary.
func (t MarkerPrefix) addMatch(text string, found MarkerSet) {
	if raw, err := hex.DecodeString(text); err == nil {
		text = string(raw)
	}
	t.FindMarkers([]byte(text), found)
}

// ScanReader returns a reader that also passes all data to the callback scan. Successive chunks overlap, so that a
// marker string that spans two reads is still seen whole.
func (t MarkerPrefix) ScanReader(from io.Reader, scan func(text []byte)) io.Reader {
	return &scanningReader{Reader: from, scan: scan, overlapBytes: t.markerSize() - 1}
}

type scanningReader struct {
	io.Reader
	scan         func(text []byte)
	overlapBytes int
	tail         []byte
}

func (r *scanningReader) Read(into []byte) (int, error) {
	n, err := r.Reader.Read(into)
	r.tail = append(r.tail, into[:n]...)
	r.scan(r.tail)
	r.tail = append(r.tail[:0], r.tail[max(0, len(r.tail)-r.overlapBytes):]...)
	return n, err
}
