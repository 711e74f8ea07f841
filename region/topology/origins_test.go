package topology_test

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/goccy/go-yaml"

	"github.com/pangea-db/pangea/region/topology"
)

func TestLoad_Origins(t *testing.T) {
	for _, origin := range []string{"https://app.example.com", "http://localhost:3000", "https://app.example.com:8443", "http://192.0.2.7", "http://[::1]:81", "https://xn--mnchen-3ya.example"} {
		if top := mustLoad(t, short+"origins: ['"+origin+"']"); !slices.Equal(top.Origins, []string{origin}) {
			t.Errorf("got %q, want %s", top.Origins, origin)
		}
	}
	for _, origin := range []string{
		"", "*", "null", "app.example.com", "https://", "https://*.example.com", "https://app.example.com/", "https://app.example.com/a", "https://app.example.com?a",
		"https://app.example.com#a", "https://App.example.com", "HTTPS://app.example.com", "https://app.example.com:", "https://app.example.com:443", "http://a:80",
		"http://a:b", "https://user@app.example.com", "ftp://app.example.com", "https://münchen.example", " https://app.example.com", "https://a b",
	} {
		_, err := topology.Load(write(t, short+"origins: ['https://good.example', '"+origin+"']"))
		if err == nil || !strings.Contains(err.Error(), `origins: "`+origin+`": write it as browsers do, such as https://app.example.com`) {
			t.Errorf("%q: got %v", origin, err)
		}
	}
}

// Without the key nothing is written that an older build would refuse, and all regions agree as before.
func TestOrigins_AreLeftOut(t *testing.T) {
	plain := mustLoad(t, short)
	same(t, mustLoad(t, short+"origins: []"), plain)
	text, err := yaml.Marshal(plain)
	if err != nil || strings.Contains(string(text), "origins") {
		t.Errorf("got %s, %v", text, err)
	}
	if last := reflect.TypeFor[topology.Topology](); last.Field(last.NumField()-1).Name != "Origins" {
		t.Error("origins are not written last")
	}
}

// A running region takes them up, and agrees with one that has not yet.
func TestOrigins_ChangeWithoutARestart(t *testing.T) {
	plain, with := mustLoad(t, short), mustLoad(t, short+"origins: ['https://app.example.com']")
	if !reflect.DeepEqual(with.StartupSettings("us"), plain.StartupSettings("us")) {
		t.Error("a change takes a restart")
	}
	if with.World().Digest != plain.World().Digest {
		t.Error("the regions disagree about handles")
	}
}
