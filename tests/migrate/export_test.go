//go:build migrate

package migrate

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"
)

// exactValue changes if a program decodes and encodes it. The SQL views would hide that.
const exactValue = `{"z":1.10,"a":[12345678901234567890123,1e400,-0],"s":"<&>\u0000\u001b[2J\u00e9é\/"}`

const awkwardWrites = `{"op":"profile.put","key":"exact","value":` + exactValue + `}
{"op":"profile.put","key":"null","value":null}
{"op":"profile.put","key":" a/../b?c#d%2F+{id}\"🙂 ","value":"","expires":"2099-01-02T03:04:05.678Z"}
{"op":"prefs.patch","key":"exact","value":{"v":` + exactValue + `,"Key":"007","key":{"n":null}," ":false},"expires":"7d"}
{"op":"prefs.patch","key":"emptied","value":{"a":1}}
{"op":"prefs.patch","key":"emptied","value":{"a":null}}
{"op":"counter.incr","key":"long","by":9007199254740993,"expires":"12h"}
{"op":"counter.decr","key":"negative","by":5}
{"op":"counter.incr","key":"zero","expires":"1h"}
{"op":"counter.decr","key":"zero"}
{"op":"tags.add","key":"odd","tag":" a,\"b\" ","expires":"2h"}
{"op":"tags.add","key":"odd","tag":"007"}
{"op":"text.splice","key":"odd","insert":"a\r\n\t\u001b[31m\u009b🙂e\u0301\u2028 ","expires":"3h"}
{"op":"handle.put","key":"Zoë+x@example.com","claimant":"user/1 &"}
{"op":"stock.add","key":"lamp","by":10}
{"op":"stock.take","key":"lamp","by":3}
{"op":"stock.add","key":"sold-out","by":1}
{"op":"stock.take","key":"sold-out","by":1}
{"op":"profile.put","key":"deleted","value":1}
{"op":"profile.delete","key":"deleted"}
{"op":"profile.put","key":"expired","value":1,"expires":"2001-01-01T00:00:00Z"}
`

func TestExport_ImportsIntoAnEmptyWorld(t *testing.T) {
	from, to := start(t, nil, "us"), start(t, nil, "eu", "ap")
	from.request("us", "POST", "/batch", awkwardWrites)
	// These records exceed one page of a list, one page of a set, one patch and one edit.
	var large strings.Builder
	for i := range 2100 {
		fmt.Fprintf(&large, `{"op":"profile.put","key":"many/%d","value":%[1]d}
{"op":"tags.add","key":"large","tag":"t%[1]d","expires":"2099-01-01T00:00:00Z"}
{"op":"prefs.patch","key":"large","value":{"f%[1]d":"%0100[1]d"},"expires":"2099-01-01T00:00:00Z"}
`, i)
	}
	for i := range 12 {
		fmt.Fprintf(&large, `{"op":"text.splice","key":"large","insert":"%d%s"}`+"\n", i, strings.Repeat(`é\n🙂`, 7000))
	}
	from.request("us", "POST", "/batch", large.String())
	from.request("us", "PUT", "/profile/largest", `"`+strings.Repeat("x", 64<<10-2)+`"`)
	want := from.records("us")
	if n := strings.Count(want, "\n"); n != 2117 {
		t.Fatalf("the first world has %d records, want 2117", n)
	}
	wantText(t, want, ":05.678")

	file := filepath.Join(to.root, "all.ndjson.gz")
	wantText(t, from.run(`pangea export | gzip > "$1"`, file), "snapshot")
	to.exits(1, "pangea import all.ndjson.gz --check")
	wantLines(t, "records after --check", to.records("eu"), "")
	for range 2 {
		t.Log(to.run("pangea import all.ndjson.gz"))
		to.wantRecords(want)
	}
	to.run("pangea import all.ndjson.gz --check")
	wantText(t, to.request("ap", "GET", "/profile/exact", ""), exactValue)
	wantText(t, to.request("ap", "GET", "/prefs/exact", ""), exactValue)
}
