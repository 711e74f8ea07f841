//go:build migrate

package migrate

import (
	"testing"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/topology"
)

func TestImport_WithTLSAndPinsNamesItsRefusals(t *testing.T) {
	w := start(t, func(top *topology.Topology) {
		top.TrustPath, top.Pins = ".pangea", region.Pins{"gdpr/": "eu"}
	}, "us", "eu")
	w.env = append(w.env, "US="+w.address("us"), "PANGEA_CA=.pangea/ca.pem")
	w.save("all.ndjson", `{"class":"profile","key":"open","value":1}
{"class":"profile","key":"gdpr/1","value":"private"}
{"class":"counter","key":"gdpr/visits","value":3}
{"class":"counter","key":"likes","value":7}
{"class":"handle","key":"ada","claimant":"user/1"}
`)
	const (
		replicated = "profile|open|1|\ncounter|likes|7|\nhandle|ada|\"user/1\"|\n"
		pinned     = "profile|gdpr/1|\"private\"|\ncounter|gdpr/visits|3|\n"
	)
	refused := func(script string, reasons ...string) {
		t.Helper()
		summary := w.exits(1, script)
		t.Logf("%s\n%s", script, summary)
		wantText(t, summary, reasons...)
	}
	refused("PANGEA_TOKEN=wrong pangea import all.ndjson", "token")
	refused("PANGEA_TOKEN=$(cat .pangea/tokens/reader) pangea import all.ndjson", "writer")
	wantLines(t, "records after refused imports", w.records("us"), "")
	refused("PANGEA_TOKEN=$(cat .pangea/tokens/writer) pangea import all.ndjson --address $US", "operator")

	// A client that knows only us cannot reach the home of the pinned keys.
	const operator = "PANGEA_TOKEN=$(cat .pangea/tokens/operator) "
	refused(operator+"pangea import all.ndjson --address $US --rejects rejects", "2 pinned", "eu", "rejects")
	wantText(t, w.run("cat rejects"), "gdpr/1", "gdpr/visits")
	w.wantRecords(replicated)

	w.run("pangea import all.ndjson; pangea verify")
	w.run("PANGEA_TOKEN=$(cat .pangea/tokens/reader) pangea import all.ndjson --check")
	w.save("taken.csv", "name,id\nada,2\n")
	refused("pangea import taken.csv --class handle --key '{name}' --value 'user/{id}'", "1 taken", "line 2")
	wantLines(t, "records of us", w.records("us"), replicated)
	wantLines(t, "records of eu", w.records("eu"), replicated+pinned)

	refused(operator+"pangea export --address $US > us.ndjson", "gdpr/", "eu")
	wantLines(t, "keys exported by us", w.run(`cut -d '"' -f 8 us.ndjson`), "open\nlikes\nada\n")
	w.run("pangea export --prefix gdpr/ > eu.ndjson")
	wantLines(t, "keys exported by eu", w.run(`cut -d '"' -f 8 eu.ndjson`), "gdpr/1\ngdpr/visits\n")
}
