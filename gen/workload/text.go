package workload

import (
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/pangea-db/pangea/internal/request"
)

// SplitWords splits text into words, each with its trailing space. Every edit inserts a unique word and deletes only whole
// words, so the checker can trace the effect of each edit.
func SplitWords(text string) []string {
	words := strings.SplitAfter(text, " ")
	if last := len(words) - 1; words[last] == "" {
		words = words[:last]
	}
	return words
}

// fillRandomTextEdit makes op insert a random word at the start or end of a text. One edit in four replaces existing
// words instead.
func (w *Workload) fillRandomTextEdit(op *Op) {
	at := [2]int{0, request.End}[w.rand.IntN(2)]
	op.Kind, op.InsertedWord = SpliceText, fmt.Sprintf("%012x ", w.rand.Uint64()>>16)
	op.Request = request.Splice(op.Key, request.Edit{At: at, Insert: op.InsertedWord})
	if w.rand.IntN(4) == 0 {
		op.editPositionSeed = 1 + w.rand.Uint64N(1<<32)
	}
}

// NeedsCurrentText reports whether the client should read the text record and call ReplaceRandomWords before sending
// op. If the read fails, op may be sent unchanged.
func (op *Op) NeedsCurrentText() bool { return op.editPositionSeed > 0 }

// ReplaceRandomWords makes op replace an eighth of the words of text, at a random position, with op.InsertedWord. This bounds the
// growth of texts. version is the version vector at which text was read.
func (op *Op) ReplaceRandomWords(text, version string) {
	words := len(SplitWords(text))
	at := int(op.editPositionSeed % uint64(words+1))
	op.ReplaceWords(text, version, at, (words+7)/8)
}

// ReplaceWords makes op replace a range of words in text with op.InsertedWord. The range starts at word index skip and has
// up to count words. version is the version vector at which text was read.
func (op *Op) ReplaceWords(text, version string, skip, count int) {
	words := SplitWords(text)
	skip = min(skip, len(words))
	op.DeletedText = strings.Join(words[skip:min(skip+count, len(words))], "")
	op.Request = request.Splice(op.Key, request.Edit{
		At: utf8.RuneCountInString(strings.Join(words[:skip], "")), Delete: utf8.RuneCountInString(op.DeletedText),
		Insert: op.InsertedWord, Seen: version,
	})
}
