package topology_test

import (
	"reflect"
	"strings"
	"testing"

	"github.com/pangea-db/pangea/region/topology"
)

func TestLoad_Pins(t *testing.T) {
	for pins, want := range map[string]string{
		`{"gdpr:": eu, "50%": us, "Ä'": eu}`: "",
		"{a: us}\nunpin: {a: eu, b: gone}":   "",
		"{a: eu}\nunpin: {a: eu}":            "remove that pin from pins",
		`{"": eu}`:                           `pins: "": write a prefix of keys`,
		`{"a\n": eu}`:                        `pins: "a\n": write a prefix of keys`,
		`{"gdpr:": sa}`:                      `pins: there is no region "sa" for keys with the prefix "gdpr:"`,
		`{"gdpr:": eu, "gdpr:a": us}`:        `pins: "gdpr:a" begins with "gdpr:"`,
	} {
		_, err := topology.Load(write(t, short+"pins: "+pins))
		if want == "" && err != nil || want != "" && (err == nil || !strings.Contains(err.Error(), want)) {
			t.Errorf("%s: got %v, want %s", pins, err, want)
		}
	}
}

// A running region takes them up, and disagrees with one that has not yet. Without pins a world is the one of older builds.
func TestPins_ChangeWithoutARestart(t *testing.T) {
	plain, with := mustLoad(t, short), mustLoad(t, short+`pins: {"gdpr:": eu}`)
	if !reflect.DeepEqual(with.StartupSettings("us"), plain.StartupSettings("us")) {
		t.Error("a change takes a restart")
	}
	if with.World().Digest == plain.World().Digest {
		t.Error("the regions agree")
	}
	if got := mustLoad(t, short+"pins: {}").World().Digest; got != "7597185fc1868721" {
		t.Errorf("the world is %s without pins", got)
	}
}

// The digest is that of release 0.5.0, whose Unicode tables lack U+1FAE9.
func TestWorld_DoesNotDependOnTheUnicodeVersionOfGo(t *testing.T) {
	topo := topology.Topology{Regions: []topology.Region{{Name: "eu"}}, Pins: map[string]string{"é\U0001fae9": "eu"}}
	if got, want := topo.World().Digest, "823b1a97eebb17f4"; got != want {
		t.Errorf("got the digest %s, want %s", got, want)
	}
}
