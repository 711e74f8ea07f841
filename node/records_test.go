package node_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// recordClass is how a number is written to a record of a class, and how a read shows it.
type recordClass struct {
	name, method, action string
	body, line, shown    string // formats of the number
	member               string // of a read
}

func recordClasses() []recordClass {
	return []recordClass{
		{"profile", "PUT", "", `%d`, `"op":"profile.put","value":%d`, "%d", "value"},
		{"prefs", "PATCH", "", `{"%d":true}`, `"op":"prefs.patch","value":{"%d":true}`, "map[%d:true]", "value"},
		{"text", "POST", "/splice", `{"insert":"%d"}`, `"op":"text.splice","insert":"%d"`, "%d", "text"},
		{"counter", "POST", "/incr", `{"by":%d}`, `"op":"counter.incr","by":%d`, "%d", "value"},
		{"tags", "POST", "/add", `{"tag":"%d"}`, `"op":"tags.add","tag":"%d"`, "[%d]", "tags"},
	}
}

// record is a key of a class, as one region serves it.
type record struct {
	recordClass
	t           *testing.T
	w           *regiontest.World
	region, key string
}

// recordsOf returns a record of each class.
func recordsOf(t *testing.T, w *regiontest.World, region, key string) (all []record) {
	for _, class := range recordClasses() {
		all = append(all, record{class, t, w, region, key})
	}
	return all
}

func (r record) at(region string) record { r.region = region; return r }
func (r record) path() string            { return "/" + r.name + "/" + r.key }
func (r record) String() string          { return r.path() + " at " + r.region }

// merges reports whether a write remains beside a deletion that has not seen it.
func (r record) merges() bool { return r.name == "counter" || r.name == "tags" }

// only is what a read shows if n is all that was written.
func (r record) only(n int) string { return fmt.Sprintf(r.shown, n) }

// lineOf is a line of a batch that writes n, with more members.
func (r record) lineOf(n int, more string) string {
	return fmt.Sprintf(`{"key":%q,%s%s}`+"\n", r.key, fmt.Sprintf(r.line, n), more)
}

func (r record) deletionLine(more string) string {
	return fmt.Sprintf(`{"key":%q,"op":"%s.delete"%s}`+"\n", r.key, r.name, more)
}

func (r record) try(n int, header ...string) regiontest.Response {
	r.t.Helper()
	return r.w.Do(r.t, r.region, r.method, r.path()+r.action, fmt.Sprintf(r.body, n), header...)
}

func (r record) write(n int, header ...string) regiontest.Response {
	r.t.Helper()
	return r.w.OK(r.t, r.region, r.method, r.path()+r.action, fmt.Sprintf(r.body, n), header...)
}

func (r record) delete(header ...string) regiontest.Response {
	r.t.Helper()
	return r.w.OK(r.t, r.region, "DELETE", r.path(), "", header...)
}

// content is what a read shows; "" if that is what it shows of an absent record.
func (r record) content() string {
	r.t.Helper()
	a := r.w.Do(r.t, r.region, "GET", r.path(), "")
	absent := map[string]string{"counter": "200 0", "tags": "200 []", "text": "200 ", "profile": "404 ", "prefs": "404 "}
	switch {
	case fmt.Sprint(a.Status, " ", a.Field(r.member)) == absent[r.name]:
		return ""
	case a.Status != 200:
		r.t.Fatalf("%s: %d %s", r, a.Status, a.Body)
	}
	return a.Field(r.member)
}

// item is a record in a list, or a line of the response to /read or /batch.
type item struct {
	Key, Expires, Type string
	Status             int
}

func (r record) listed() (item, bool) {
	r.t.Helper()
	var page struct{ Items []item }
	if err := json.Unmarshal([]byte(r.w.OK(r.t, r.region, "GET", "/"+r.name+"?prefix="+r.key, "").Body), &page); err != nil {
		r.t.Fatal(err)
	}
	if i := slices.IndexFunc(page.Items, func(i item) bool { return i.Key == r.key }); i >= 0 {
		return page.Items[i], true
	}
	return item{}, false
}

// want checks the content, and that the record is listed unless it is absent.
func (r record) want(content string) {
	r.t.Helper()
	if got := r.content(); got != content {
		r.t.Errorf("%s is %q, want %q", r, got, content)
	}
	if _, listed := r.listed(); listed != (content != "") {
		r.t.Errorf("%s is listed: %t, and should be %q", r, listed, content)
	}
}

func (r record) wantEverywhere(content string) {
	r.t.Helper()
	for _, name := range r.w.RegionNames() {
		r.at(name).want(content)
	}
}

// lines sends lines to /batch or /read, and returns those of the response.
func (r record) lines(path, body string, header ...string) (all []item) {
	r.t.Helper()
	for line := range strings.Lines(r.w.Do(r.t, r.region, "POST", path, body, header...).Body) {
		var i item
		if err := json.Unmarshal([]byte(line), &i); err != nil {
			r.t.Fatalf("%s: %v", line, err)
		}
		all = append(all, i)
	}
	return all
}

// wantProblem checks the status and the name of a problem.
func (r record) wantProblem(a regiontest.Response, status int, name string) {
	r.t.Helper()
	if a.Status != status || a.Field("type") != "/problems/"+name {
		r.t.Errorf("%s: got %d %s, want %d %s", r, a.Status, a.Body, status, name)
	}
}

// deletingWorld returns a world in which every region takes deletions.
func deletingWorld(t *testing.T, opts regiontest.Options) *regiontest.World {
	t.Helper()
	w := regiontest.New(t, opts)
	for _, name := range w.RegionNames() {
		w.RetryBatch(t, name, `{"op":"text.delete","key":"first"}`)
	}
	w.WaitConverged(t) // If a region stopped while only one peer had its entry, the other could not apply that peer's writes.
	return w
}
