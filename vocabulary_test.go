package pangea_test

import (
	"go/scanner"
	"go/token"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// retiredWords lists, for terms of docs/glossary.md, the words that must not be used in their place. It omits words
// that also have an ordinary use, such as "answer", "letter" and "cycle".
var retiredWords = map[string]string{
	"acknowledge":       "vouch vouches vouched acquainted",
	"bootstrapper":      "seeder",
	"checker or check":  "judge judges judged judging",
	"decommissioning":   "parting",
	"deletable":         "mortal mortals",
	"election":          "council councils",
	"escrow account":    "till tills",
	"fault search":      "hunt hunts hunted hunting",
	"garbage collector": "housekeeper housekeeping",
	"permitted anomaly": "excuse excuses excused",
	"replay":            "salvage salvages salvaged salvaging",
	"successor":         "heir heirs",
	"timeout":           "patience impatient",
	"transfer":          "gift gifts",
	"unreachable":       "unheard",
	"unsynced":          "unmet",
	"unverified":        "unproven",
}

var (
	// wordPattern matches a word of prose, or one word of a camel-case identifier.
	wordPattern = regexp.MustCompile(`[A-Z]?[a-z]+`)
	// quotedName matches a quoted name or a link target. Names in JSON, in SQL and of stored files cannot change.
	quotedName = regexp.MustCompile("`[^` ]+`" + `|"[^" ]+"|\]\([^)]+\)`)
)

func TestCodeUsesNoRetiredWords(t *testing.T) {
	check := vocabularyChecker(t)
	for path, code := range files(t, ".go") {
		if filepath.Base(path) == "deprecated.go" {
			continue
		}
		file := token.NewFileSet().AddFile(path, -1, len(code))
		var s scanner.Scanner
		s.Init(file, []byte(code), nil, scanner.ScanComments)
		for pos, kind, text := s.Scan(); kind != token.EOF; pos, kind, text = s.Scan() {
			// The field "crdt.Line.Till" is released, and a field cannot have an alias.
			if kind == token.COMMENT || kind == token.IDENT && text != "Till" {
				check(path, file.Line(pos), text)
			}
		}
	}
}

func TestPagesUseNoRetiredWords(t *testing.T) {
	check := vocabularyChecker(t)
	for path, page := range files(t, ".md") {
		if dir := filepath.Dir(path); dir != "." && dir != "docs" && dir != "docs/decisions" {
			continue
		}
		for i, line := range strings.Split(page, "\n") {
			check(path, i+1, line)
		}
	}
}

// vocabularyChecker returns a function that fails t for each retired word in text, except in quoted names.
func vocabularyChecker(t *testing.T) func(path string, line int, text string) {
	terms := map[string]string{}
	for term, words := range retiredWords {
		for word := range strings.FieldsSeq(words) {
			terms[word] = term
		}
	}
	clean := map[string]bool{} // texts that have passed, since most identifiers occur many times
	return func(path string, line int, text string) {
		if clean[text] {
			return
		}
		clean[text] = true
		for _, word := range wordPattern.FindAllString(quotedName.ReplaceAllString(text, " "), -1) {
			if term, retired := terms[strings.ToLower(word)]; retired {
				clean[text] = false
				t.Errorf("%s:%d: use %q instead of %q (see docs/glossary.md)", path, line, term, word)
			}
		}
	}
}
