package importer

import (
	"bytes"
	"fmt"
	"io"
	"math/rand/v2"
	"net/url"
	"os"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/cli/importer/input"
	"github.com/pangea-db/pangea/cli/records"
	"github.com/pangea-db/pangea/client"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
	"github.com/pangea-db/pangea/tests/kit/tier"
)

// pangea runs a command against the region of w, and fails the test if it does not succeed.
func pangea(t *testing.T, w *regiontest.World, in io.Reader, out io.Writer, line string) (messages string) {
	t.Helper()
	var stderr strings.Builder
	root := &cli.Command{Name: "pangea", Reader: in, Writer: out, ErrWriter: &stderr, Commands: append(records.Commands(), Command())}
	if err := root.Run(t.Context(), strings.Fields("pangea "+strings.Replace(line+" ", " ", " --address "+w.URL("us", "")+" ", 1))); err != nil {
		t.Errorf("%s: %v\n%s", line, err, &stderr)
	}
	return stderr.String()
}

// TestRoundTrip checks that whatever the API accepts is exported and imported unchanged. PANGEA_SEED selects other records.
func TestRoundTrip(t *testing.T) {
	tier.WithoutRaceDetector(t)
	options := regiontest.Options{Regions: []string{"us"}}
	from, to := regiontest.New(t, options), regiontest.New(t, options)
	t.Chdir(t.TempDir())
	seed, _ := strconv.ParseUint(os.Getenv("PANGEA_SEED"), 10, 64)
	g := &generator{Rand: rand.New(rand.NewPCG(seed, 0)), t: t, world: from}
	g.writeRecordsAtLimits()
	for range 20 {
		g.writeRandomRecords()
	}
	from.RetryBatch(t, "us", repeat(3500, `{"op":"tags.add","key":"live","tag":"t%d"}`+"\n"))

	export := &interruptedExport{generator: g}
	pangea(t, from, nil, export, "export")
	pangea(t, to, bytes.NewReader(export.text), io.Discard, "import - --timeout 1m")
	pangea(t, to, bytes.NewReader(export.text), io.Discard, "import - --timeout 1m --check")
	for _, path := range g.paths {
		if got, want := readRecord(t, to, path), readRecord(t, from, path); !reflect.DeepEqual(got, want) {
			t.Errorf("%s is %.300s, want %.300s", path, fmt.Sprint(got), fmt.Sprint(want))
		}
	}
	if got := strings.Count(to.OK(t, "us", "GET", "/tags/live", "").Field("tags"), "t"); got != 3500 {
		t.Errorf("the set that was written during the export has %d of its 3500 tags", got)
	}
	expiries := map[string]bool{}
	for _, match := range regexp.MustCompile(`"key":"live".*"expires":(.*)`).FindAllSubmatch(export.text, -1) {
		expiries[string(match[1])] = true
	}
	if len(expiries) != 1 {
		t.Errorf("the export gives one set the expiries %v", expiries)
	}
}

// interruptedExport collects an export. Whenever a part arrives, it changes a set and its expiry, and adds a record.
type interruptedExport struct {
	*generator
	text []byte
}

func (e *interruptedExport) Write(p []byte) (int, error) {
	e.text = append(e.text, p...)
	const lines = `{"op":"tags.add","key":"live","tag":"%d","expires":"1d%[1]ds"}` + "\n" + `{"op":"tags.add","key":"new%[1]d","tag":"a"}`
	_, err := e.world.TryRequest(e.t, "us", "POST", "/batch", fmt.Sprintf(lines, len(e.text)))
	return len(p), err
}

// readRecord returns the content and the expiry of a record. A value keeps its exact text.
func readRecord(t *testing.T, w *regiontest.World, path string) []any {
	response := w.Do(t, "us", "GET", path, "")
	r := decode([]byte(response.Body)).(map[string]any)
	members, _ := membersOf([]byte(response.Body))
	return []any{response.Status, r["expires"], response.Header.Get("X-Expires"), string(members["value"]), r["tags"], r["text"], r["claimant"], r["left"]}
}

// generator writes random records through the API.
type generator struct {
	*rand.Rand
	t     *testing.T
	world *regiontest.World
	paths []string
}

func (g *generator) pick(choices ...string) string { return choices[g.IntN(len(choices))] }

// name returns a valid name of 8 bytes or of the greatest length.
func (g *generator) name() string {
	name, size := fmt.Sprint(g.IntN(1e6)), []int{8, maxNameBytes}[g.IntN(2)]
	for len(name) <= size-4 {
		name += g.pick(" ", `"`, `\N`, "/../", "%2F", "{}", "<", ",", "é", "🙂", "\u200f", "\u2028", "\ufeff", "\ufffd")
	}
	return name + strings.Repeat(" ", size-len(name))
}

func (g *generator) quotedName() string { return string(input.Quote(g.name())) }

func (g *generator) value(depth int) string {
	if depth > 0 && g.IntN(3) > 0 {
		return fmt.Sprintf(g.pick(`[%s,%s,%s]`, `{%s:%s,"Item":%s}`), g.quotedName(), g.value(depth-1), g.value(depth-1))
	}
	return g.pick("null", "true", "-0", "1.10", "1e400", "12345678901234567890123", `""`, "{}", "[]", `"\u0000\ud83d\ude42\/"`,
		`{"$oid":"1"}`, `{"N":"1"}`, "\"\x7f\u0085\"", g.quotedName())
}

// write creates a record with one request for each body.
func (g *generator) write(method, class, verb string, bodies ...string) {
	path := "/" + class + "/" + url.PathEscape(g.name())
	var header []string
	if canExpire(client.Class(class)) {
		header = []string{"X-Expires", g.pick("never", "7d", "36500d", "9999-12-31T23:59:59.999Z")}
	}
	for _, body := range bodies {
		if response := g.world.Do(g.t, "us", method, path+verb, body, header...); response.Status >= 300 {
			g.t.Fatalf("%s %s: %.300s", method, path, response.Body)
		}
	}
	g.paths = append(g.paths, path)
}

func (g *generator) writeRandomRecords() {
	g.write("PUT", "profile", "", g.value(4))
	g.write("PATCH", "prefs", "", `{"a":1,`+g.quotedName()+":"+g.value(3)+"}", `{"a":`+g.value(0)+"}")
	g.write("POST", "counter", g.pick("/incr", "/decr"), fmt.Sprintf(`{"by":%d}`, 1+g.Int64N(1<<g.IntN(61))))
	g.write("POST", "tags", "/add", `{"tag":`+g.quotedName()+"}", `{"tag":"`+g.pick("NULL", "{a,b}", "[1]", "1E+15")+`"}`)
	g.write("POST", "text", "/splice", `{"insert":`+g.quotedName()+"}", `{"insert":"\r\n\u001b"}`)
	g.write("PUT", "handle", "", `{"claimant":`+g.quotedName()+"}")
	g.write("POST", "stock", "/add", fmt.Sprintf(`{"by":%d}`, 1+g.IntN(1000)))
}

func (g *generator) writeRecordsAtLimits() {
	for _, unit := range []string{"x", "<", "\u200f", "\u2028", "\x7f", `\u0001`} {
		text := func(n int) string {
			return `"` + strings.Repeat(unit, (n-2)/len(unit)) + strings.Repeat("x", (n-2)%len(unit)) + `"`
		}
		for _, size := range []int{maxValueBytes, maxLineContent, 1000 + g.IntN(maxLineContent)} {
			name := g.quotedName()
			g.write("PUT", "profile", "", text(size))
			g.write("PATCH", "prefs", "", "{"+name+":"+text(size-len(name)-3)+"}", `{"a":1}`)
		}
		g.write("POST", "text", "/splice", `{"insert":`+text(maxLineText)+"}")
	}
	g.write("PUT", "profile", "", `"\u200f"`)
	g.write("PUT", "profile", "", "\"\u200f"+`\\u200f\u00e9\u001b"`)
	nested := strings.Repeat("[", 63) + strings.Repeat("]", 63)
	g.write("PUT", "profile", "", "["+nested+"]")
	g.write("PATCH", "prefs", "", `{"a":`+nested+"}")
	g.write("PATCH", "prefs", "", "{"+repeat(999, `"%d":1,`)+`"a":1}`, `{"b":1}`)
	g.write("PATCH", "prefs", "", `{"a":1}`, `{"a":null}`)
	g.write("POST", "counter", "/incr", fmt.Sprintf(`{"by":%d}`, int64(1)<<60))
	g.write("POST", "counter", "/decr", fmt.Sprintf(`{"by":%d}`, int64(1)<<60))
	g.write("POST", "stock", "/add", fmt.Sprintf(`{"by":%d}`, int64(region.MaxStockUnitsPerWrite)))
	g.write("POST", "tags", "/add", strings.Fields(repeat(maxTagsPerQuery+1, `{"tag":"%03d`+strings.Repeat("<", maxNameBytes-3)+`"} `))...)
	g.write("POST", "text", "/splice", slices.Repeat([]string{`{"insert":"` + strings.Repeat("abc\u200f", maxTextChars/40) + `"}`}, 10)...)
	g.write("POST", "text", "/splice", `{"insert":"a"}`, `{"at":0,"delete":1}`)
}

// After some chunks of new tags, the import stops reading. It must still count the tags that the region has.
func TestImport_CountsExistingTagsAfterManyNewOnes(t *testing.T) {
	tier.WithoutRaceDetector(t)
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us"}})
	t.Chdir(t.TempDir())
	w.RetryBatch(t, "us", repeat(500, `{"op":"tags.add","key":"old","tag":"t%d"}`+"\n"))
	input := "id,tag\n" + repeat(10_000, "k%d,t\n") + repeat(500, "old,t%d\n")
	for _, want := range []string{"10000 written, 500 unchanged", "0 written, 10500 unchanged"} {
		if got := pangea(t, w, strings.NewReader(input), io.Discard, "import - --class tags --key {id} --value {tag} --timeout 1m"); !strings.Contains(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
