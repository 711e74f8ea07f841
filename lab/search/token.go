package search

import (
	"bytes"
	"encoding/hex"
	"fmt"
	"math/rand/v2"
	"strconv"
)

// Token begins all markers of one run.
type Token string

// Found has the numbers of markers.
type Found = map[int]bool

// digits is how many the number of a marker has.
const digits = 5

// NewToken returns the token of a seed.
func NewToken(seed uint64) Token {
	r := rand.New(rand.NewPCG(seed, 0))
	token := make([]byte, 12)
	for i := range token {
		token[i] = byte('a' + r.IntN(26))
	}
	return Token(token)
}

// Marker returns the text for a number below 100,000.
func (t Token) Marker(number int) string { return fmt.Sprintf("%s%0*d", t, digits, number) }

// size is how many bytes a marker has.
func (t Token) size() int { return len(t) + digits }

// Find adds the markers that a text contains.
func (t Token) Find(text []byte, found Found) {
	for {
		i := bytes.Index(text, []byte(t))
		if i < 0 || len(text) < i+t.size() {
			return
		}
		if number, err := strconv.Atoi(string(text[i+len(t) : i+t.size()])); err == nil {
			found[number] = true
		}
		text = text[i+len(t):]
	}
}

// pattern is a regular expression for a marker in a row that Postgres shows: in hexadecimal if it is binary.
func (t Token) pattern() string {
	return fmt.Sprintf(`(%s\d{%d}|%s(?:3\d){%[2]d})`, t, digits, hex.EncodeToString([]byte(t)))
}

// findShown adds the marker that the pattern has found.
func (t Token) findShown(text string, found Found) {
	if raw, err := hex.DecodeString(text); err == nil {
		text = string(raw)
	}
	t.Find([]byte(text), found)
}
