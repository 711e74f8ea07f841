package importer

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/pangea-db/pangea/cli/program"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

func TestMain(m *testing.M) { regiontest.Main(m) }

// runImport imports content from the file "in", and checks the exit status and parts of the output.
func runImport(t *testing.T, content, flags string, status int, wants ...string) {
	t.Helper()
	if err := os.WriteFile("in", []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	var out strings.Builder
	if got := program.Run(Command(), strings.Fields("import in "+flags), &out, &out); got != status {
		t.Errorf("%s: status %d, want %d:\n%s", flags, got, status, &out)
	}
	for _, want := range wants {
		if !strings.Contains(out.String(), want) {
			t.Errorf("%s: the output lacks %q:\n%s", flags, want, &out)
		}
	}
}

func repeat(n int, format string) string {
	var text strings.Builder
	for i := range n {
		fmt.Fprintf(&text, format, i)
	}
	return text.String()
}

func TestImport_RefusesBadFlags(t *testing.T) {
	t.Chdir(t.TempDir())
	for flags, want := range map[string]string{
		"":                                  "not an export",
		"--key {id}":                        "--class must be",
		"--class prefs --key id":            "in braces",
		"--class prefs --key {id":           "unmatched brace",
		"--class prefs --key {nope}":        "nope",
		"--class tags --key {id}":           "needs --value",
		"--class tags --key {id} --value n": "write '{n}'",

		"--class prefs --key {id} --rejects ./in": "overwrite the input",
	} {
		runImport(t, "id,n\n1,2\n", flags, 1, want)
	}
}

func TestImport(t *testing.T) {
	w := regiontest.New(t, regiontest.Options{Pins: region.Pins{"eu:": "eu", "ap:": "ap"}})
	w.WaitConverged(t)
	t.Setenv("PANGEA_ADDRESS", w.URL("us", ""))
	expect := func(t *testing.T, path, member, want string) {
		t.Helper()
		if got := w.OK(t, "us", "GET", path, "").Field(member); got != want {
			t.Errorf("%s has the %s %.200s, want %.200s", path, member, got, want)
		}
	}
	run := func(name string, test func(*testing.T)) {
		t.Run(name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			test(t)
		})
	}
	run("prefs become equal to the row", func(t *testing.T) {
		const rows, flags = "ID,Zip Code,age,city\n007,01234,36,\n", "--class prefs --key a:{id} --number age --ignore id"
		w.OK(t, "us", "PATCH", "/prefs/a:007", `{"age":36.0,"city":"Rome","other":1}`)
		runImport(t, rows, flags+" --check", 1, "1 different", `{"line":2,"class":"prefs","key":"a:007"`)
		runImport(t, rows, flags+" --merge", 0, "1 written")
		expect(t, "/prefs/a:007", "value", "map[age:36.0 other:1 zip_code:01234]")
		runImport(t, rows, flags, 0, "1 written")
		expect(t, "/prefs/a:007", "value", "map[age:36.0 zip_code:01234]")
		if files, _ := os.ReadDir("."); len(files) != 1 {
			t.Errorf("the directory has %v", files)
		}
	})
	run("guesses are reported", func(t *testing.T) {
		const flags = "--class profile --key g:{id}"
		runImport(t, "1,a\nid,n\nx,\xcf\n", flags, 0, "header is in line 2", "read as Windows-1252")
		runImport(t, `{"id":1,"secret":2}`, flags+" --ignore secrte", 0, `No row has the member "secrte"`)
		runImport(t, "id\n1.23457E+15\n", flags, 1, "a spreadsheet has rounded")
		runImport(t, "id;t\n1;1,23457E+15\n", "--class tags --key g:{id} --value {t}", 1, "a spreadsheet has rounded")
		runImport(t, ",id\n0,p\n", flags+" --ignore column_1", 0, "1 written")
		expect(t, "/profile/g:p", "value", "map[id:p]")
	})
	run("rows leave no stored results", func(t *testing.T) {
		before := w.QueryInt(t, "us", "select count(*) from idempotency")
		runImport(t, "id\n"+repeat(50, "%d\n"), "--class tags --key many --value {id}", 0, "50 written")
		if added := w.QueryInt(t, "us", "select count(*) from idempotency") - before; added > 1 {
			t.Errorf("the import has stored %d results, want only that of its final wait", added)
		}
	})
	run("all classes, large records and expiries", func(t *testing.T) {
		const expiry = `,"expires":"2100-01-01T00:00:00.1234Z"`
		lines := strings.ReplaceAll(`{"class":"profile","key":"null","value":null@}
{"class":"profile","key":"k","value":"`+strings.Repeat("x", 64<<10-2)+`"@}
{"class":"prefs","key":"empty","value":{}@}
{"class":"prefs","key":"k","value":{`+repeat(2100, `"f%d":1,`)+`"z":"`+strings.Repeat("z", 63<<10)+`"}@}
{"class":"counter","key":"k","value":9007199254740993@}
{"class":"counter","key":"zero","value":0@}
{"class":"tags","key":"k","tags":[`+repeat(1100, `"t%d",`)+`"z"]@}
{"class":"text","key":"k","text":"`+strings.Repeat("é", 140_000)+`"@}
{"class":"handle","key":"k","claimant":"u"}
{"class":"stock","key":"k","left":9}
{"class":"profile","key":"old","value":1,"expires":"2001-01-01 00:00:00+00"}
`, "@", expiry)
		runImport(t, lines, "", 0, "11 rows: 10 written, 0 unchanged, 0 refused, 1 expired")
		runImport(t, lines, "--check", 0, "10 unchanged")
		runImport(t, lines, "", 0, "0 written, 10 unchanged")
		lines = strings.ReplaceAll(lines, expiry, "")
		runImport(t, lines, "", 0, "8 written")
		runImport(t, lines, "--check", 0, "10 unchanged")
		expect(t, "/counter/k", "value", "9007199254740993")
		expect(t, "/tags/k?limit=0", "size", "1101")
		for _, text := range []string{"aéa", "aéaéa", "bé", ""} {
			runImport(t, `{"class":"text","key":"short","text":"`+text+`"}`, "", 0, "1 written")
			expect(t, "/text/short", "text", text)
		}
	})
	run("stored records exceed one response", func(t *testing.T) {
		runImport(t, repeat(140, `{"class":"profile","key":"big%d","value":"`+strings.Repeat("x", 61_000)+"\"}\n"), "", 0, "140 written")
		runImport(t, repeat(140, `{"class":"profile","key":"big%d","value":1}`+"\n"), "", 0, "140 written")
	})
	run("rejects", func(t *testing.T) {
		w.Do(t, "us", "PUT", "/handle/ada", `{"claimant":"other"}`)
		runImport(t, "h,id\nada,1\nzoé,2\nzoe\u0301,3\n,4\n", "--class handle --key {h} --value u{id}", 1,
			"1 written, 0 unchanged, 3 refused", "lines 3 and 4", "1 bad-row, first at line 5")
		runImport(t, "id,n\n"+repeat(1001, "%d,1\n")+"0,2\n", "--class counter --key c{id} --value {n}", 1, "lines 2 and 1003", "in.rejects.2.ndjson")
		expect(t, "/counter/c0", "value", "1")
		const want = `{"line":2,"reason":"taken","detail":"the handle \"ada\" is held by \"other\"","row":"ada,1"}`
		if got, _ := os.ReadFile("in.rejects.ndjson"); !strings.HasPrefix(string(got), want) {
			t.Errorf("the rejects are %s", got)
		}
		runImport(t, "t,e\na,\nb\x1b,\nc,2100-01-01T00:00Z\nd,\n", "--class tags --key s --value {t} --expires {e}", 1, "2 refused", "different expiries")
		expect(t, "/tags/s", "tags", "[a d]")
		runImport(t, `{"class":"tags","key":"s","tags":["a"],"expires":"2001-01-01T00:00Z"}`, "", 1, "1 still-exists")
	})
	run("mistakes in the flags stop the import", func(t *testing.T) {
		rows := repeat(1500, "{\"user_id\":%d}\n") + `{"id":1}`
		runImport(t, rows, "--class prefs --key w{id}", 1, "1000 refused", `No row has the member "id"`, "add --keep-going")
		runImport(t, rows, "--class prefs --key w{id} --keep-going", 1, "1 written")
		rows = "id,n\na,2.000\n" + strings.Repeat("a,1\n", 1000) + "b,1.250.000\n"
		runImport(t, rows, "--class prefs --key w{id} --number n", 1, "line 1003", "name the decimal mark")
	})
	run("the lines of a set get the first expiry", func(t *testing.T) {
		runImport(t, repeat(3, `{"class":"tags","key":"live","tags":["%d"],"expires":"210%[1]d-01-01T00:00:00Z"}`+"\n"), "", 0, "3 written")
		runImport(t, `{"class":"tags","key":"live","tags":["0","1","2"],"expires":"2100-01-01T00:00:00Z"}`, "--check", 0)
	})
	run("stock with sales", func(t *testing.T) {
		const line = `{"class":"stock","key":"lamp","left":9}`
		runImport(t, line, "", 0, "1 written")
		w.OK(t, "us", "POST", "/stock/lamp/take", "")
		runImport(t, line, "", 1, "add --restock")
		expect(t, "/stock/lamp", "left", "8")
		runImport(t, line, "--restock", 0, "1 written")
		expect(t, "/stock/lamp", "left", "9")
	})
	run("pins", func(t *testing.T) {
		const rows = "k,n\neu:1,1\nap:1,2\nfree,3\n"
		for _, class := range []string{"counter", "text"} {
			flags := "--key {k} --value {n} --class " + class
			runImport(t, rows, flags, 1, "1 written", "2 pinned", "pinned to eu")
			flags += " --address " + w.URL("us", "") + "," + w.URL("eu", "") + "," + w.URL("ap", "")
			runImport(t, rows, flags, 0, "2 written, 1 unchanged")
			runImport(t, rows, flags+" --check", 0, "3 unchanged")
		}
	})
	run("lost regions stop the import", func(t *testing.T) {
		const rows, flags = "k,n\nlate,1\n", "--key {k} --value {n} --timeout 200ms --class "
		w.Stop(t, "ap")
		runImport(t, rows, flags+"counter", 1, "0 refused", "run the same command again")
		w.Stop(t, "eu")
		w.OK(t, "us", "PUT", "/profile/late", `"1"`)
		runImport(t, "k,n\n", flags+"profile", 1, "no second region") // it covers the writes of earlier runs
		w.Stop(t, "us")
		runImport(t, rows, flags+"profile", 1, "0 refused", "run the same command again")
	})
}
