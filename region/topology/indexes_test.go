package topology_test

import (
	"fmt"
	"reflect"
	"strings"
	"testing"

	"github.com/goccy/go-yaml"

	"github.com/pangea-db/pangea/region/index"
	"github.com/pangea-db/pangea/region/topology"
)

const beforeIndexes = "regions: [{name: us}]\nindexes:\n  "

func TestIndexes_Spellings(t *testing.T) {
	const block = "a:\n    class: prefs\n    "
	for text, want := range map[string]string{
		"":   "",
		"{}": "",
		`a: {class: prefs, prefix: "p:", by: [c, "d:number"]}`: `a prefs "p:" [c:text d:number];`,
		`a: {class: profile, by: c}`:                           `a profile "" [c:text];`,
		`a: {class: prefs, by: [d: number, c, e:number]}`:      `a prefs "" [d:number c:text e:number];`,
		`a: {class: prefs, by: ["og:title:text", "x,y", no]}`:  `a prefs "" [og:title:text x,y:text no:text];`,
		`a: {class: prefs, by: [b: bool, "b:bool:text", /c]}`:  `a prefs "" [b:bool b:bool:text /c:text];`,
		`a: {class: prefs, by: /b~1/c:bool, pointers: true}`:   `a prefs "" [/b~1/c:bool];in b/`,
		`a: {class: tags, prefix: p/, suffix: ":s"}`:           `a tags "p/" [tag:text];:s`,
		`a: {class: tags, suffix: ".10"}`:                      `a tags "" [tag:text];.10`,
		block + "by: c, d:number":                              `a prefs "" [c:text d:number];`,
		block + "by:\n    - d: number\n    - c":                `a prefs "" [d:number c:text];`,
		"a: {class: tags, prefix: p:}":                         `a tags "p:" [tag:text];`,
		"a: {prefix: p:, class: tags}":                         `a tags "p:" [tag:text];`,
		`007: {class: tags, prefix: 1.0}`:                      `007 tags "1.0" [tag:text];`,
		"b: &x {class: counter}\n  \"a\": *x":                  `a counter "" [value:number];b counter "" [value:number];`,
	} {
		t.Run(text, func(t *testing.T) {
			world, got := mustLoad(t, beforeIndexes+text), ""
			for _, d := range world.IndexDefinitions() {
				got += fmt.Sprintf("%s %s %q %v;", d.Name, d.Class, d.Prefix, d.TypedFieldNames()) + d.Suffix
				if d.HasPointers() {
					got += "in " + d.Fields[0].Name
				}
			}
			if got != want {
				t.Errorf("got %s, want %s", got, want)
			}
			saved, err := yaml.Marshal(world)
			if err != nil || strings.Contains(string(saved), "indexes") != (want != "") {
				t.Fatalf("saved as %s, %v", saved, err)
			}
			for _, key := range []string{"suffix", "pointers"} {
				if strings.Contains(string(saved), key) != strings.Contains(text, key) {
					t.Errorf("%s must be saved only if it is used, because release 0.4.0 refuses it:\n%s", key, saved)
				}
			}
			same(t, mustLoad(t, string(saved)), world)
		})
	}
}

func TestIndexes_ErrorsNameTheLine(t *testing.T) {
	tooMany := ""
	for i := range index.MaxIndexes + 1 {
		tooMany += fmt.Sprintf("i%d: {class: tags}\n  ", i)
	}
	for text, want := range map[string]string{
		"a: {class: tags}\n  b: {class: text}":  `[4:3] index "b": class is "text"`,
		"a: {class: tags}\n  a: {class: tags}":  `[4:3] mapping key "a" already defined`,
		"a:\n    class: tags\n    unique: true": `[5:5] unknown field "unique"`,
		"a: {class: prefs}":                     `[3:3] index "a": by must list`,
		"a: {class: prefs, by: [d: date]}":      `[3:3] index "a": by has the unknown type "date"`,
		"a: {class: prefs, by: [[d]]}":          `[3:3] index "a": by has the field ""`,
		"a:":                                    `[3:3] index "a": class is ""`,
		"a: tags":                               `[3:6]`,
		"a:\n    prefix: p:\n    class: tags":   `[4:`,
		"- name: a":                             "[3:3] indexes must map names",
		tooMany:                                 "[19:3] there are 17 indexes",

		"a: {class: prefs, by: [/b, c], pointers: true}": `[3:3] index "a": by has the field "c", but a pointer`,
		"a: {class: prefs, by: [/b~], pointers: true}":   "write ~0",
		"a: {class: prefs, by: [/], pointers: true}":     "a slash and a name",
		"a: {class: tags, pointers: true}":               `takes no "pointers"`,
		`a: {class: tags, suffix: "\n"}`:                 "suffix must have",
		"a: {class: tags, suffix: .10}":                  "put it in quotes",
	} {
		if _, err := topology.Parse("topology.yaml", []byte(beforeIndexes+text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %s", text, err, want)
		}
	}
}

func TestIndexes_NeedNoRestartAndNoAgreement(t *testing.T) {
	with, without := mustLoad(t, beforeIndexes+"a: {class: tags}"), mustLoad(t, beforeIndexes)
	if !reflect.DeepEqual(with.StartupSettings("us"), without.StartupSettings("us")) {
		t.Error("an index needs a restart")
	}
	if with.World().Digest != without.World().Digest {
		t.Error("an index changes the digest")
	}
}
