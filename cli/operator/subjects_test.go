package operator

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"

	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/contract"
)

func TestReadTerms(t *testing.T) {
	got, err := readErasurePatterns(strings.NewReader("\ufeffperson/4/\r\n\n \t\n# no comment\n-1\n\ufeffcart:4"), true)
	if want := []string{"person/4/", "# no comment", "-1", "cart:4"}; err != nil || !slices.Equal(got, want) {
		t.Errorf("got %q, %v, want %q", got, err, want)
	}
	for _, bad := range []string{"person/4/ ", " cart:4", "a\tb", "/", "\xff", strings.Repeat("a", 257), strings.Repeat("a", 1<<20)} {
		if got, err := readErasurePatterns(strings.NewReader("a\n\n"+bad+"\nb\n"), true); err == nil || !strings.HasPrefix(err.Error(), "line 3: ") {
			t.Errorf("%.20q: got %d terms, %v", bad, len(got), err)
		}
	}
	if _, err := readErasurePatterns(strings.NewReader(strings.Repeat("a\n", maxErasurePatterns+1)), false); err == nil {
		t.Error("a list has no limit")
	}
}

func TestReadTerms_RefusesLikelyMistakes(t *testing.T) {
	for what, lines := range map[string][]string{
		"a comment":        {"# erased in May", "person/51/#17"},
		"quotes":           {`"person/52/"`, "'person/52/'", "“person/52/”", "`cart:4`", "["},
		"several columns":  {"person/53/,2026-12-01", "17;person/53/", "person/53/|17"},
		"a wildcard":       {"person/54/*", "person/*/cart", "person/54/%"},
		"percent encoding": {"person%2F55%2F"},
		"a backslash":      {`person\/5\/`},
		"a URL":            {"https://example.com/profile/a", "/profile/cart:4"},
		"a note":           {"person/51/  # ticket 17", "- person/5/", "cart:4 cart:5", "cart:ada (done)"},
		"a heading":        {"Prefix"},
		"an invisible":     {"person/5/\u200b", "Zo\ufffd/"},
	} {
		for _, line := range lines {
			_, err := readErasurePatterns(strings.NewReader("a\n\n"+line), false)
			if want := fmt.Sprintf("line 3: %q seems to have %s", line, what); err == nil || !strings.HasPrefix(err.Error(), want) {
				t.Errorf("got %v, want %s", err, want)
			}
		}
	}
	keys := []string{"person/4/", "USER#42", "auth0|42/", "Zoë O'Brien/", "ada+x@example.com", "{user:4}:cart", "sale:50%", "-1", "顧客/4/"}
	saved, _ := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(strings.Join(keys, "\r\n"))
	if got, err := readErasurePatterns(strings.NewReader(saved), false); err != nil || !slices.Equal(got, keys) {
		t.Errorf("got %q, %v, want %q", got, err, keys)
	}
}

// Each term is in one order, which a region accepts and which has only terms of its home.
func TestOrders_KeepToTheLimitsAndToOneHome(t *testing.T) {
	pins := region.Pins{"eu/": "eu", "ap/": "ap"}
	terms := []string{"ap/1"}
	for i := range 1500 {
		terms = append(terms, fmt.Sprintf("person/%d/", i), fmt.Sprintf("eu/%s%d", strings.Repeat("<", 240), i))
	}
	var sent []string
	for _, o := range splitIntoErasureRequests(append(terms, terms[:10]...), pins) {
		body := request.Erase(o.Prefixes, o.Keys).Body
		subject, err := contract.ParseErasureSubject(body)
		if err != nil || len(body) > 64<<10 || slices.ContainsFunc(subject.Keys, region.IsErasurePrefix) {
			t.Fatalf("an order of %s and %d bytes is wrong", o, len(body))
		}
		for _, term := range slices.Concat(subject.Prefixes, subject.Keys) {
			if _, home := pins.Find(term); home != o.pinnedRegion {
				t.Fatalf("%s is sent to %q", term, o.pinnedRegion)
			}
			sent = append(sent, term)
		}
	}
	slices.Sort(sent)
	if slices.Sort(terms); !slices.Equal(sent, terms) {
		t.Errorf("%d of %d terms are sent", len(sent), len(terms))
	}
}
