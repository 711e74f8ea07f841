package importer

import (
	"strconv"
	"testing"
)

func TestEqualJSON(t *testing.T) {
	for pair, want := range map[[2]string]bool{
		{`{"a":1,"b":["\u00e9"]}`, `{"b": ["é"], "a": 1.0}`}: true,
		{`1200`, `1.2E+3`}:                       true,
		{`-0.0`, `0`}:                            true,
		{`1e400`, `10e399`}:                      true,
		{`9007199254740993`, `9007199254740992`}: false,
		{`-0.01`, `0.01`}:                        false,
		{`1`, `"1"`}:                             false,
		{`[1,2]`, `[2,1]`}:                       false,
		{`{"a":null}`, `{}`}:                     false,
		{`true`, `{}`}:                           false,
	} {
		if got := equalJSON([]byte(pair[0]), []byte(pair[1])); got != want {
			t.Errorf("equalJSON%v = %v", pair, got)
		}
	}
}

func TestWholeNumber(t *testing.T) {
	for text, want := range map[string]int64{"0": 0, "-12.00": -12, "1.2e3": 1200, "9007199254740993": 9007199254740993} {
		if got, ok := wholeNumber(text); !ok || got != want {
			t.Errorf("wholeNumber(%q) = %d, %v", text, got, ok)
		}
	}
	for _, text := range []string{"", "-", "1.5", "true", "[0]", "1e999999999", "1e99999999999", "9223372036854775808"} {
		if got, ok := wholeNumber(text); ok {
			t.Errorf("wholeNumber(%q) = %d", text, got)
		}
	}
}

func TestKeyIndex_FindsKeysThatShareABucket(t *testing.T) {
	k, err := newKeyIndex()
	if err != nil {
		t.Fatal(err)
	}
	defer k.file.Close()
	const keys = 20_000 // about 100 pairs share a bucket
	for line := range 2 * keys {
		if first, found := k.add(strconv.Itoa(line%keys), line); first != line%keys || found != (line >= keys) || k.err != nil {
			t.Fatalf("line %d: got %d, %v, %v", line, first, found, k.err)
		}
	}
}
