package input

import (
	"fmt"
	"strings"
	"testing"
)

func TestNumber_KeepsDigitsAndRefusesAmbiguity(t *testing.T) {
	for _, c := range []struct{ header, decimal, text, want string }{
		{"a,b", "", "12345678901234567890.10", "12345678901234567890.10"},
		{"a,b", "", " +007 ", "7"},
		{"a,b", "", "−.5E+3", "-0.5E+3"},
		{"a,b", "", "1.234", "1.234"},
		{"a,b", "", "1,234,567", "1234567"},
		{"a,b", "", "1,234", "*--decimal*"},
		{"a;b", "", "1.234", "*--decimal*"},
		{"a;b", "", "0,234", "0.234"},
		{"a;b", "", "1.234,5", "1234.5"},
		{"a;b", "", "1\u202f234,5", "1234.5"},
		{"a;b", ",", "1,234", "1.234"},
		{"a;b", ".", "1,234", "1234"},
		{"a;b", ".", "1,5", "*not a number*"},
		{"a,b", "", "1.2.2024", "*not a number*"},
		{"a,b", "", "NaN", "*not a number*"},
		{"a,b", "", "-", "*not a number*"},
	} {
		r, _ := NewReader(strings.NewReader(c.header), Options{Decimal: c.decimal})
		if number, err := r.NumberColumn("a").Parse(c.text); err != nil {
			expect(t, err.Error(), c.want)
		} else {
			expect(t, number.String(), c.want)
		}
	}
}

func TestBool(t *testing.T) {
	for text, want := range map[string]string{"t": "true <nil>", "f": "false <nil>", " TRUE": "true <nil>", "2": "*not a boolean*"} {
		expect(t, fmt.Sprint(Bool(text)), want)
	}
}

func TestArray(t *testing.T) {
	for text, want := range map[string]string{
		`{}`: `[] <nil>`, ` [1,"a"]`: `[1,"a"] <nil>`, `[0:1]={a, b c}`: `["a","b c"] <nil>`, `{NULL,"NULL","","\"\\,"}`: `[null,"NULL","","\"\\,"] <nil>`,
		`{{1},{2}}`: "*to_json", `{a,}`: "*to_json", `{"a":1}`: "*to_json", `['a']`: "*to_json", `a`: "*to_json",
	} {
		value, err := Array(text)
		expect(t, fmt.Sprintf("%s %v", []byte(value), err), want)
	}
}
