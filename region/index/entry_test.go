package index

import (
	"fmt"
	"math/big"
	"math/rand/v2"
	"strings"
	"testing"
)

func mustDefine(t *testing.T, by ...string) Definition {
	t.Helper()
	d, err := Define("test", "profile", "", by)
	if err != nil {
		t.Fatal(err)
	}
	return d
}

func TestEntry_NumbersAreOrderedExactly(t *testing.T) {
	d, random := mustDefine(t, "n:number"), rand.New(rand.NewPCG(1, 2))
	numbers := strings.Fields("0 -0 0.0 0e9 1 1.0 10e-1 0.1E+1 -1 -1.5 -10 1e400 -1e400 1e-400 9007199254740992 9007199254740993 18446744073709551616")
	for range 200 {
		numbers = append(numbers, fmt.Sprintf("%d.%02de%d", random.IntN(41)-20, random.IntN(21), random.IntN(7)-3))
	}
	for _, a := range numbers {
		x, _ := new(big.Rat).SetString(a)
		left := d.ProfileEntry("k", `{"n":`+a+`}`).SortKey
		for _, b := range numbers {
			y, _ := new(big.Rat).SetString(b)
			if got := strings.Compare(left, d.ProfileEntry("k", `{"n":`+b+`}`).SortKey); left == "" || got != x.Cmp(y) {
				t.Fatalf("%s compares to %s as %d, want %d", a, b, got, x.Cmp(y))
			}
		}
	}
}

func TestEntry_TextsAreOrderedByBytesBeforeKeys(t *testing.T) {
	d, long, last := mustDefine(t, "s"), strings.Repeat("x", MaxValueBytes), ""
	for i, text := range []string{``, `\u0000`, `\u0000\u0000`, `A`, `a`, `a\u0000`, `ab`, long, long + "a", `y`, `\u00e9`, `😀`} {
		entry := d.ProfileEntry(fmt.Sprint(99-i), ` { "\u0073" : "`+text+`" }`).SortKey
		if entry <= last {
			t.Errorf("%.20q is not after the previous text", text)
		}
		last = entry
	}
}

func TestEntry_OtherTypesAreNotIndexed(t *testing.T) {
	d := mustDefine(t, "s", "n:number")
	for _, value := range []string{
		``, `null`, `["s","a","n",1]`, `{}`, `{"s":"a"}`, `{"s":1,"n":1}`, `{"s":"a","n":"1"}`, `{"s":"a","n":true}`, `{"s":null,"n":1}`,
		`{"x":{"s":"a","n":1}}`, `{"s":"a","n":1e99999999999999999999}`, `{"s":"a","n":`, `{"s`,
	} {
		if entry := d.ProfileEntry("k", value); entry != (Entry{}) {
			t.Errorf("%s has the entry %q", value, entry)
		}
	}
}

func TestPlan_RefusesTheCursorOfAnotherDefinition(t *testing.T) {
	d := mustDefine(t, "s")
	if _, err := d.Plan(Query{After: d.Cursor("a")}); err != nil {
		t.Fatal(err)
	}
	if _, err := mustDefine(t, "s:number").Plan(Query{After: d.Cursor("a")}); err == nil || !strings.Contains(err.Error(), "[s:number]") {
		t.Fatalf("got %v, want an error that names the fields", err)
	}
}
