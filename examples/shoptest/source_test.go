package shoptest

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// source is all files of the shop.
func source(t *testing.T) (all string) {
	t.Helper()
	files, err := filepath.Glob("../shop/*")
	must(t, err)
	for _, file := range files {
		text, err := os.ReadFile(file)
		must(t, err)
		all += string(text)
	}
	return all
}

// blocks returns the tutorial's blocks of code in some languages, which are a regular expression.
func blocks(t *testing.T, languages string) (texts []string) {
	t.Helper()
	page, err := os.ReadFile("../../docs/tutorial.md")
	must(t, err)
	for _, block := range regexp.MustCompile("(?ms)^```(?:"+languages+")\n(.*?)^```").FindAllStringSubmatch(string(page), -1) {
		texts = append(texts, block[1])
	}
	if len(texts) < 7 {
		t.Fatalf("the tutorial has %d blocks of %s, want one for each step at least", len(texts), languages)
	}
	return texts
}

func TestShop_IsShort(t *testing.T) {
	if lines := strings.Count(source(t), "\n"); lines > 800 {
		t.Errorf("the shop has %d lines, and the tutorial promises 800", lines)
	}
}

func TestTutorial_QuotesTheShop(t *testing.T) {
	words := func(text string) string { return strings.Join(strings.Fields(text), " ") }
	shop := words(source(t))
	for _, quote := range blocks(t, "go|sql|yaml") {
		if !strings.Contains(shop, words(quote)) {
			t.Errorf("the shop does not have:\n%s", quote)
		}
	}
}
