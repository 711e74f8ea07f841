package contract

import (
	"encoding/json"
	"reflect"
	"strings"
	"testing"
)

// FuzzDocument compares what is read with encoding/json: all that is taken is valid
// JSON of the same meaning, and walking the members finds all of them.
func FuzzDocument(f *testing.F) {
	for _, s := range []string{
		`{}`, `{"a":1}`, ` { "a" : [ 1 , { "b" : "]}\\" } ] , "c\"" : null } `, `[{},[],"{"]`, `"\ud800"`, `1e400`,
		`{"a":{"b":{"a":1,"a":2}}}`, `{"":""}`, "{\"a\":1}x", strings.Repeat("[", 65) + strings.Repeat("]", 65),
	} {
		f.Add([]byte(s))
	}
	f.Fuzz(func(t *testing.T, src []byte) {
		doc, err := compactJSON(new([]byte), src, 0)
		if err != nil {
			return
		}
		if !json.Valid(src) || !json.Valid(doc) {
			t.Fatalf("%q was taken, as %q", src, doc)
		}
		if n, _ := measureJSONValue(doc); n != len(doc) {
			t.Fatalf("the value in %q ends at %d", doc, n)
		}
		if doc[0] != '{' {
			return
		}
		want := map[string]json.RawMessage{}
		if err := json.Unmarshal(doc, &want); err != nil {
			t.Fatal(err)
		}
		count := 0
		for raw, value := range objectMembers(doc) {
			var name string
			if err := json.Unmarshal(raw, &name); err != nil {
				t.Fatalf("%q in %q: %v", raw, doc, err)
			}
			if string(want[name]) != string(value) {
				t.Fatalf("%q in %q: got %q, want %q", raw, doc, value, want[name])
			}
			count++
		}
		if count != len(want) {
			t.Fatalf("got %d members in %q, want %d", count, doc, len(want))
		}
	})
}

// A router decides by PeekOperation and PeekLine, and a region executes the result of ParseLine.
func FuzzPeek(f *testing.F) {
	for _, line := range []string{
		`{"op":"counter.set","key":"a","value":1}`, "\v{ \"value\" : {\"op\":\"tags.add\"} ,\t\"\\u006fp\"\r: \"stock.set\" }\u00a0",
		`{"key":"\\\",\"op\":\"","op":"tags.d\u0065lete", "if_match" : "1" }`, `{"op":"tags.add","op":"stock.set"}`, `{"op":"`, `{"op"`, `{"\`, `{ }`, `[`,
	} {
		f.Add([]byte(line))
	}
	f.Fuzz(func(t *testing.T, body []byte) {
		for text, rest := CutLine(body); len(text) > 0; text, rest = CutLine(rest) {
			op := PeekOperation(text)
			peeked, _ := PeekLine(text)
			parsed, err := ParseLine(new([]byte), text)
			if err != nil {
				continue
			}
			if op != parsed.Operation || peeked.Operation != parsed.Operation {
				t.Errorf("%q: peeked %v and %v, but parsed %v", text, op, peeked.Operation, parsed.Operation)
			}
			for _, member := range lineMembers {
				if got, want := peeked.Option(member), parsed.Option(member); !reflect.DeepEqual(got, want) {
					t.Errorf("%q: the member %s differs", text, member)
				}
			}
		}
	})
}

func TestMeasureJSONValue_SkipsStrings(t *testing.T) {
	for _, value := range []string{`""`, `"[,"`, `"\",["`, `"\\"`, `"\\\",["`, `"a\\\\"`} {
		if n, depth := measureJSONValue([]byte(value + `,"next"`)); n != len(value) || depth != 0 {
			t.Errorf("%s has the length %d and the depth %d", value, n, depth)
		}
	}
	for _, truncated := range []string{`"`, `"\`, `"\"`} {
		if n, _ := measureJSONValue([]byte(truncated)); n != len(truncated) {
			t.Errorf("%s has the length %d", truncated, n)
		}
	}
}
