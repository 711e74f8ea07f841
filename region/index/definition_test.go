package index

import (
	"encoding/json"
	"reflect"
	"strings"
	"testing"

	"github.com/pangea-db/pangea/region"
)

func mustDefinePointers(t *testing.T, by ...string) Definition {
	t.Helper()
	d, err := mustDefine(t, by...).WithPointers()
	if err != nil {
		t.Fatal(err)
	}
	return d
}

func TestPointers_SelectNestedValues(t *testing.T) {
	const profile = `{"a": {"b":"first", "\u0062" : "last", "":"empty", "0":"zero"}, "l":["x", {"m":"y"}], "/a/b":"slashes", "~1":"tilde", "s":"{\"b\":\"c\"}"}`
	plain := mustDefine(t, "v")
	for pointer, value := range map[string]string{
		"/a/b": `"last"`, "/a/": `"empty"`, "/a/0": `"zero"`, "/l/0": `"x"`, "/l/1/m": `"y"`, "/~1a~1b": `"slashes"`, "/~01": `"tilde"`,
		"/a": "", "/a/b/c": "", "/l/00": "", "/l/-": "", "/l/2": "", "/s/b": "", "/s/0": "", "/none/b": "",
	} {
		if got := mustDefinePointers(t, pointer).ProfileEntry("k", profile); got != plain.EntryOf("k", func(int) string { return value }) {
			t.Errorf("%s has the entry %q, want that of %s", pointer, got, value)
		}
	}
	if mustDefine(t, "0").ProfileEntry("k", `["x"]`).Key != "" || mustDefinePointers(t, "/0").ProfileEntry("k", `["x"]`).Key == "" {
		t.Error("a pointer must select an element of a profile that is an array, and a name must not")
	}
}

func TestCovers_PrefixAndSuffixDoNotOverlap(t *testing.T) {
	for key, want := range map[string]bool{"p/1/s": true, "p//s": true, "p/1/2/s": true, "p/s": false, "p/1/s2": false, "q/1/s": false} {
		if got := (Definition{Prefix: "p/", Suffix: "/s"}).Covers(key); got != want {
			t.Errorf("%s: got %t", key, got)
		}
	}
}

// similarDefinitions returns different definitions with the same FieldNames. Release 0.4.0 accepts only the first.
func similarDefinitions(t *testing.T) []Definition {
	old := mustDefine(t, "/a:bool:text")
	suffixed, _ := old.WithSuffix("s")
	return []Definition{old, suffixed, mustDefine(t, "/a:bool"), mustDefinePointers(t, "/a:bool:text"), mustDefinePointers(t, "/a:bool")}
}

func TestCursor_BelongsToOneDefinition(t *testing.T) {
	all := similarDefinitions(t)
	const ofRelease040 = "mURDPlDmeQAAaw"
	if got := all[0].Cursor(all[0].ProfileEntry("k", `{"/a:bool":"x"}`).SortKey); got != ofRelease040 {
		t.Errorf("got the cursor %s, want %s", got, ofRelease040)
	}
	for i, a := range all {
		for j, b := range all {
			if _, err := a.Plan(Query{After: b.Cursor("x")}); (err == nil) != (i == j) || a.Equal(b) != (i == j) {
				t.Errorf("%+v and %+v: Equal is %t, and the cursor gets %v", a, b, a.Equal(b), err)
			}
		}
	}
}

func TestCatalog_Release040KeepsOnlyWhatItCanMaintain(t *testing.T) {
	var catalog, read Catalog
	for _, d := range similarDefinitions(t) {
		catalog = append(catalog, Stored{Definition: d}, Stored{Definition: d, Stale: true}, Stored{Definition: d, ParkedUpTo: "2030"})
	}
	text, _ := json.Marshal(catalog)
	if err := json.Unmarshal(text, &read); err != nil || !reflect.DeepEqual(read, catalog) {
		t.Fatalf("%s is read as %+v, %v", text, read, err)
	}
	var inRelease []struct{ Stale bool }
	if err := json.Unmarshal(text, &inRelease); err != nil {
		t.Fatal(err)
	}
	for i, ix := range inRelease {
		if ix.Stale != (i > 0) {
			t.Errorf("release 0.4.0 reads %+v as %+v", catalog[i], ix)
		}
	}
}

func TestWhyLeftOut_SaysWhatToDo(t *testing.T) {
	record := region.Item{Members: []region.Field{{Value: `{"s":"true","n":-1,"b":false,"o":{"s":"x"},"z":null,"e":1e9999999999}`}}}
	for field, want := range map[string]string{
		"b:bool": "", "b": `Write "b:bool"`, "n:bool": `Write "n:number"`, "s:bool": `Write "s:text"`, "e:number": "exponent",
		"o": "pointers: true", "o.s": "pointers: true", "/o/s": "pointers: true", "z": "missing or null", "none": "missing or null",
	} {
		if reason, remedy := mustDefine(t, field).WhyLeftOut(record); !strings.Contains(reason+remedy, want) || (reason == "") != (want == "") {
			t.Errorf("%s: got %q and %q, want %q", field, reason, remedy, want)
		}
	}
}

// The fingerprint is that of release 0.5.0, whose Unicode tables lack U+1FAE9.
func TestCursor_DoesNotDependOnTheUnicodeVersionOfGo(t *testing.T) {
	d := Definition{Name: "a", Class: region.Counter, Prefix: "é\U0001fae9"}
	if got, want := d.Cursor("x"), "9m63-LFUeA"; got != want {
		t.Errorf("got the cursor %s, want %s", got, want)
	}
}
