package topology_test

import (
	"encoding/binary"
	"fmt"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode/utf16"

	"github.com/pangea-db/pangea/region/topology"
)

const short = "regions: [{name: us}, {name: eu}, {name: ap}]\n"

func mustLoad(t *testing.T, text string) *topology.Topology {
	t.Helper()
	top, err := topology.Load(write(t, text))
	if err != nil {
		t.Fatalf("%v in\n%s", err, text)
	}
	return top
}

// same compares key by key, so that a failure names the one that differs.
func same(t *testing.T, got, want *topology.Topology) {
	t.Helper()
	g, w := reflect.ValueOf(*got), reflect.ValueOf(*want)
	for i := range g.NumField() {
		if !reflect.DeepEqual(g.Field(i).Interface(), w.Field(i).Interface()) {
			t.Errorf("%s: got %+v, want %+v", g.Type().Field(i).Name, g.Field(i), w.Field(i))
		}
	}
}

func TestLoad_NamesAreEnough(t *testing.T) {
	same(t, mustLoad(t, short), load(t))
}

// A region that is added to a file which says everything of the others needs its name only too.
func TestLoad_OneMoreRegion(t *testing.T) {
	text, err := os.ReadFile("../../topology.yaml")
	if err != nil {
		t.Fatal(err)
	}
	top := mustLoad(t, strings.Replace(string(text), "\n# Round-trip", "  - name: sa\n\n# Round-trip", 1))
	if got := top.Links.Listeners["sa_us_http"]; len(top.Regions) != 4 || len(top.Links.Listeners) != 24 || got != "127.0.0.1:21141" {
		t.Errorf("got %d regions and %d links, sa reaches us by %s", len(top.Regions), len(top.Links.Listeners), got)
	}
}

// whole is a file that was valid before there were defaults, with nothing that could be left out.
const whole = `regions:
  - {name: us, router: 'h:1', http: 'h:2', nats: 'h:3', monitor: 'h:4', postgres: 'h:5'}
  - {name: eu, router: 'h:6', http: 'h:7', nats: 'h:8', monitor: 'h:9', postgres: 'h:10'}
rtt: {us-eu: 1ms}
handles: {shards: 1, owners: {eu: '0'}}
retention: {peer_age: 1h, peer_bytes: 1, stream_bytes: 2, conflicts: 3, idempotency: 4s}
`

// Such a file has no jitter, links and relay, and still means that.
func TestLoad_TakesAWholeFileAsItIs(t *testing.T) {
	same(t, mustLoad(t, whole), &topology.Topology{
		Regions: []topology.Region{
			{Name: "us", Router: "h:1", HTTP: "h:2", NATS: "h:3", NATSMonitor: "h:4", Postgres: "h:5"},
			{Name: "eu", Router: "h:6", HTTP: "h:7", NATS: "h:8", NATSMonitor: "h:9", Postgres: "h:10"},
		},
		RTT:       map[string]time.Duration{"us-eu": time.Millisecond},
		Handles:   topology.HandleSharding{Shards: 1, ShardsByHome: map[string]string{"eu": "0"}},
		Retention: topology.Retention{MaxPeerAbsence: time.Hour, MaxBytesPerPeer: 1, MaxStreamBytes: 2, MaxConflicts: 3, IdempotencyKeyTTL: 4 * time.Second},
	})
	if got := mustLoad(t, whole+"relay: {after: 9s}").Relay; got != (topology.Relay{AfterUnreachableFor: 9 * time.Second}) {
		t.Errorf("half a relay: got %+v, want it off, as it was", got)
	}
}

// What a file says stands, and the rest of its section has defaults.
func TestLoad_FillsUpSections(t *testing.T) {
	for _, tt := range []struct {
		text   string
		change func(*topology.Topology)
	}{
		{"retention: {peer_age: 72h}", func(w *topology.Topology) { w.Retention.MaxPeerAbsence = 72 * time.Hour }},
		{"retention:", func(*topology.Topology) {}},
		{"jitter: 0s", func(w *topology.Topology) { w.Jitter = 0 }},
		{"relay: {enabled: false}", func(w *topology.Topology) { w.Relay.Enabled = false }},
		{"relay: {after: 9s}", func(w *topology.Topology) { w.Relay.AfterUnreachableFor = 9 * time.Second }},
		{"rtt: {ap-us: 90ms}", func(w *topology.Topology) { delete(w.RTT, "us-ap"); w.RTT["ap-us"] = 90 * time.Millisecond }},
		{"links: {listeners: {us_eu_http: '127.0.0.1:9'}}", func(w *topology.Topology) { w.Links.Listeners["us_eu_http"] = "127.0.0.1:9" }},
		{"links: {api: '127.0.0.1:9'}", func(w *topology.Topology) { w.Links.ToxiproxyAPI = "127.0.0.1:9" }},
		{"links: {listeners: {}}", func(w *topology.Topology) { w.Links = topology.LinkProxies{} }},
		{"handles: {shards: 2}", func(w *topology.Topology) {
			w.Handles = topology.HandleSharding{Shards: 2, ShardsByHome: map[string]string{"us": "0-0", "eu": "1-1"}}
		}},
		{"guards: {readiness: false}", func(w *topology.Topology) { w.Guards.Readiness = new(false) }},
	} {
		t.Run(tt.text, func(t *testing.T) {
			want := load(t)
			tt.change(want)
			same(t, mustLoad(t, short+tt.text), want)
		})
	}
}

func TestLoad_SharesHandlesOutEvenly(t *testing.T) {
	for names, want := range map[string]map[string]string{
		"a":             {"a": "0-63"},
		"a b":           {"a": "0-31", "b": "32-63"},
		"a b c d e f g": {"a": "0-9", "b": "10-18", "c": "19-27", "d": "28-36", "e": "37-45", "f": "46-54", "g": "55-63"},
	} {
		if got := mustLoad(t, regions(strings.Fields(names)...)).Handles.ShardsByHome; !reflect.DeepEqual(got, want) {
			t.Errorf("%s: got %v, want %v", names, got, want)
		}
	}
}

// regions is a file with these names and nothing else.
func regions(names ...string) string {
	return fmt.Sprintf("regions: [{name: %s}]\n", strings.Join(names, "}, {name: "))
}

// Editors on Windows write a byte-order mark, two bytes for each character, or carriage returns.
func TestParse_AsEditorsSaveIt(t *testing.T) {
	text := "regions: # three\r\n  - name: us\r\n  - name: eu\r\n  - name: ap\r\n"
	wide := func(order binary.AppendByteOrder) (b []byte) {
		for _, unit := range utf16.Encode([]rune("\ufeff" + text)) {
			b = order.AppendUint16(b, unit)
		}
		return b
	}
	for what, content := range map[string][]byte{
		"CRLF": []byte(text), "a mark": []byte("\ufeff" + text), "UTF-16": wide(binary.LittleEndian), "UTF-16 BE": wide(binary.BigEndian),
	} {
		if top, err := topology.Parse("topology.yaml", content); err != nil || !slices.Equal(top.RegionNames(), []string{"us", "eu", "ap"}) {
			t.Errorf("with %s: %v, %v", what, top, err)
		}
	}
}
