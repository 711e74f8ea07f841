package search

import (
	"bytes"
	"encoding/hex"
	"fmt"
	"math/rand/v2"
	"strconv"
)

// Token is the random prefix that all markers of one run share.
type Token string

// MarkerSet is a set of marker numbers.
type MarkerSet = map[int]bool

// markerDigits is the number of decimal digits that follow the token in a marker.
const markerDigits = 5

// NewToken derives a token from a random seed.
func NewToken(seed uint64) Token {
	r := rand.New(rand.NewPCG(seed, 0))
	token := make([]byte, 12)
	for i := range token {
		token[i] = byte('a' + r.IntN(26))
	}
	return Token(token)
}

// Marker returns the marker with the given number, which must be below 100,000.
func (t Token) Marker(number int) string { return fmt.Sprintf("%s%0*d", t, markerDigits, number) }

// markerSize returns the length of a marker in bytes.
func (t Token) markerSize() int { return len(t) + markerDigits }

// Find adds the numbers of all markers in text to found.
func (t Token) Find(text []byte, found MarkerSet) {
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

// pattern returns a regular expression that matches a marker in the text form of a Postgres row, where bytea appears in
// hexadecimal.
func (t Token) pattern() string {
	return fmt.Sprintf(`(%s\d{%d}|%s(?:3\d){%[2]d})`, t, markerDigits, hex.EncodeToString([]byte(t)))
}

// addMatch adds a match of pattern to found, decoding it first if it is hexadecimal.
func (t Token) addMatch(text string, found MarkerSet) {
	if raw, err := hex.DecodeString(text); err == nil {
		text = string(raw)
	}
	t.Find([]byte(text), found)
}
