package traceparent

import (
	"regexp"
	"strings"
	"testing"
)

const (
	id   = "4bf92f3577b34da6a3ce929d0e0e4736"
	span = "00f067aa0ba902b7"
	ids  = "-" + id + "-" + span + "-"
)

// parents are values of traceparent, and what becomes of each.
var parents = map[string]string{
	"00" + ids + "01":         "sampled",
	" \t00" + ids + "01 ":     "sampled",
	"00" + ids + "09":         "sampled",
	"00" + ids + "ff":         "sampled",
	"00" + ids + "00":         "valid",
	"00" + ids + "02":         "valid",
	"00" + ids + "1a":         "valid",
	"cc" + ids + "01":         "sampled",
	"cc" + ids + "01-more-02": "sampled",
	"cc" + ids + "00-1":       "valid",

	"":                         "ignored",
	id:                         "ignored",
	"ff" + ids + "01":          "ignored",
	"0" + ids + "01":           "ignored",
	"000" + ids + "01":         "ignored",
	"CC" + ids + "01":          "ignored",
	"00" + ids + "1":           "ignored",
	"00" + ids + "0F":          "ignored",
	"00" + ids + "01-":         "ignored",
	"00" + ids + "01-more":     "ignored",
	"cc" + ids + "01.more":     "ignored",
	"cc" + ids + "01-\r\nX: y": "ignored",

	"00" + ids + "01,00" + ids + "01":                        "ignored",
	"cc" + ids + "01-" + strings.Repeat("x", maxParentBytes): "ignored",
	"00" + strings.ToUpper(ids) + "01":                       "ignored",
	"00-" + id + "-00F067AA0BA902B7-01":                      "ignored",
	"00-4bf92f3577b34dx6a3ce929d0e0e4736-" + span + "-01":    "ignored",
	"00-" + strings.Repeat("0", 32) + "-" + span + "-01":     "ignored",
	"00-" + id + "-0000000000000000-01":                      "ignored",
	"00-" + id[1:] + "-0" + span + "-01":                     "ignored",
}

func TestParse_FollowsTheSpecification(t *testing.T) {
	for parent, want := range parents {
		h, ok := Parse([]string{parent}, nil)
		got := "ignored"
		switch {
		case ok && h.Sampled():
			got = "sampled"
		case ok:
			got = "valid"
		}
		if got != want || ok && (h.ID() != id || h.Parent != strings.TrimSpace(parent)) {
			t.Errorf("%q is %s, as %+v; want %s", parent, got, h, want)
		}
	}
	if _, ok := Parse([]string{"00" + ids + "01", "00" + ids + "01"}, nil); ok {
		t.Error("a header that came twice is taken")
	}
}

func TestParse_KeepsAStateThatCanBeSent(t *testing.T) {
	longest := "a=" + strings.Repeat("1", maxStateBytes-2)
	for _, c := range []struct {
		states []string
		want   string
	}{
		{nil, ""},
		{[]string{"a=1,\tb=2", "c=3"}, "a=1,\tb=2,c=3"},
		{[]string{longest}, longest},
		{[]string{longest + "1"}, ""},
		{[]string{"a=1\n"}, ""},
		{[]string{"a=\xff"}, ""},
	} {
		if h, ok := Parse([]string{"00" + ids + "01"}, c.states); !ok || h.State != c.want {
			t.Errorf("%.40q: got %.40q, %v; want %.40q", c.states, h.State, ok, c.want)
		}
	}
}

// The grammar of the specification agrees with Parse, whatever is put in place of one byte.
func TestParse_AgreesWithTheGrammar(t *testing.T) {
	grammar := regexp.MustCompile(`^[0-9a-f]{2}-[0-9a-f]{32}-[0-9a-f]{16}-[0-9a-f]{2}$`)
	for i := range version00Length {
		for b := range 256 {
			parent := []byte("00" + ids + "01")
			parent[i] = byte(b)
			if _, ok := Parse([]string{string(parent)}, nil); ok != grammar.Match(parent) {
				t.Errorf("%q is taken: %v", parent, ok)
			}
		}
	}
}
