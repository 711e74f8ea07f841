package workload

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
)

// apply makes an edit as a region does.
func apply(t *testing.T, text string, op *Op) string {
	t.Helper()
	var e struct {
		At     *int
		Delete int
		Insert string
	}
	if err := json.Unmarshal(op.Request.Body, &e); err != nil {
		t.Fatal(err)
	}
	chars := []rune(text)
	at := len(chars)
	if e.At != nil {
		at = *e.At
	}
	return string(slices.Concat(chars[:at], []rune(e.Insert), chars[at+e.Delete:]))
}

// Edits insert a word each and take whole ones away, and the text of a hot key stays short.
func TestWorkload_EditsWords(t *testing.T) {
	w := newWorkload(t, func(c *Config) { c.Mix, c.ReadPercent = ClassMix{Text: 1}, 0 })
	text, inserted, taken := "é ", map[string]bool{"é ": true}, 0
	for i := range uint64(5000) {
		op := w.OpAt(i)
		if op.NeedsCurrentText() {
			op.ReplaceRandomWords(text, "us=1")
		}
		if inserted[op.InsertedWord] = true; !strings.Contains(text, op.DeletedText) {
			t.Fatalf("operation %d takes %q from %q", i, op.DeletedText, text)
		}
		text = apply(t, text, &op)
		taken += len(SplitWords(op.DeletedText))
	}
	for _, word := range SplitWords(text) {
		if !inserted[word] {
			t.Errorf("nobody inserted %q", word)
		}
	}
	if n := len(SplitWords(text)); n+taken != len(inserted) || n > 100 {
		t.Errorf("%d of %d words are left and %d were taken away, want up to 100, and the others", n, len(inserted), taken)
	}
}
