package rowcache

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region/state"
)

// classes are a cache with tables of some classes.
type classes struct {
	Cache
	Profile *Table[string, crdt.Register]
	Prefs   *Table[state.Member, crdt.Register]
	Text    *TextCache
}

func newClasses() *classes {
	c := &classes{Cache: Cache{MaxBytes: 8 << 20}}
	registers := ValueOps[crdt.Register]{Measure: func(r crdt.Register) (rows, bytes int) {
		if r.Empty() {
			return 0, 0
		}
		return 1, len(r.Value)
	}}
	c.Profile = NewKeyTable(&c.Cache, func(r *state.Rows) map[string]*state.RowChange[crdt.Register] { return r.Profile }, registers)
	c.Prefs = NewMemberTable(&c.Cache, func(r *state.Rows) map[state.Member]*state.RowChange[crdt.Register] { return r.Prefs }, registers)
	c.Text = NewTextCache(&c.Cache)
	return c
}

func newShared() *classes {
	c := newClasses()
	c.EnableReaders(nil)
	return c
}

func profiles(value string, keys ...string) *state.Rows {
	rows := state.NewRows()
	for _, key := range keys {
		rows.Profile[key] = &state.RowChange[crdt.Register]{New: written(value)}
	}
	return rows
}

func written(value string) crdt.Register {
	return crdt.Register{Value: value, Meta: crdt.Meta{Origin: crdt.Origin{Region: "us", Epoch: 1}}}
}

// Readers find what a commit left, and nothing while the cache is not shared.
func TestCache_IsReadWhileItIsShared(t *testing.T) {
	c := newClasses()
	read := func() (value string, known bool) {
		known = c.Profile.Read("a", func(_ string, r crdt.Register) { value = r.Value })
		return value, known
	}
	for _, value := range []string{"1", "2"} {
		c.Update(profiles(value, "a"), nil)
		if got, known := read(); known {
			t.Errorf("before it is shared a reader has %q", got)
		}
		c.EnableReaders(nil)
		if got, known := read(); !known || got != value {
			t.Errorf("a reader has %q, %t, want %q", got, known, value)
		}
		c.Clear()
		if got, known := read(); known {
			t.Errorf("after it was cleared a reader has %q", got)
		}
	}
}

// A reader has all rows of a commit or none.
func TestCache_ShowsACommitAsAWhole(t *testing.T) {
	c := newShared()
	load(c, "k")
	done := make(chan struct{})
	go func() {
		defer close(done)
		for i := range 2000 {
			rows := state.NewRows()
			for _, field := range []string{"a", "b", "c"} {
				rows.Prefs[state.Member{Key: "k", Name: field}] = &state.RowChange[crdt.Register]{New: written(fmt.Sprint(i))}
			}
			c.Update(rows, nil)
		}
	}()
	for running := true; running; {
		select {
		case <-done:
			running = false
		default:
		}
		var values []string
		c.Prefs.Read("k", func(_ string, r crdt.Register) { values = append(values, r.Value) })
		if len(slices.Compact(values)) > 1 {
			t.Fatalf("a reader has fields of several commits: %v", values)
		}
	}
}

// The result of a reader's query is cached, unless a commit may have changed it
// since it asked: whoever reads it next would go back.
func TestTable_DoesNotCacheWhatACommitChangesMeanwhile(t *testing.T) {
	before := Rows[crdt.Register]{"k": {{Name: "f", Value: written("1")}}}
	commit := state.NewRows()
	commit.Prefs[state.Member{Key: "k", Name: "f"}] = &state.RowChange[crdt.Register]{New: written("2")}
	for name, c := range map[string]struct {
		meanwhile, after func(c *classes)
		want             string // "" is that it must be asked for
	}{
		"no commit":                {want: "1"},
		"a commit":                 {meanwhile: func(c *classes) { c.Update(commit, nil) }},
		"a commit after the query": {after: func(c *classes) { c.Update(commit, nil) }, want: "2"},
		"a commit, and somebody else asked after it": {meanwhile: func(c *classes) {
			c.Update(commit, nil)
			c.Prefs.Lease([]string{"k"})
		}},
		"another session": {meanwhile: func(c *classes) {
			c.Clear()
			c.EnableReaders(nil)
		}},
	} {
		cache := newShared()
		end := cache.Prefs.Lease([]string{"k"})
		if c.meanwhile != nil {
			c.meanwhile(cache)
		}
		end(before, nil)
		if c.after != nil {
			c.after(cache)
		}
		got := ""
		if known := cache.Prefs.Read("k", func(_ string, r crdt.Register) { got = r.Value }); got != c.want || known != (c.want != "") {
			t.Errorf("%s: %q is cached, %t, want %q", name, got, known, c.want)
		}
	}
}

// load has a reader find that the database has no rows of keys.
func load(c *classes, keys ...string) {
	c.Prefs.Lease(keys)(nil, nil)
}

// Of a key that is cached all members are, until they are too many.
func TestTable_HasAllMembersOfAKey(t *testing.T) {
	c := newShared()
	put := func(i int, row crdt.Register) {
		rows := state.NewRows()
		rows.Prefs[state.Member{Key: "k", Name: fmt.Sprintf("%03d", i)}] = &state.RowChange[crdt.Register]{New: row}
		c.Update(rows, nil)
	}
	want := func(when string, n int) {
		t.Helper()
		var names []string
		known := c.Prefs.Read("k", func(name string, _ crdt.Register) { names = append(names, name) })
		if known != (n >= 0) || known && len(names) != n || !slices.IsSorted(names) {
			t.Fatalf("%s: %v, %t, want %d", when, names, known, n)
		}
	}
	put(0, written("of a key that nobody has read"))
	want("a member of an unknown key", -1)
	load(c, "k")
	for i := range MaxRowsPerKey {
		put(i, written("x"))
		want("one more", i+1)
	}
	put(0, crdt.Register{})
	want("one is gone", MaxRowsPerKey-1)
	put(0, written("x"))
	put(MaxRowsPerKey, written("x"))
	want("too many", -1)
	if missing := c.Prefs.FillFromCache(map[state.Member]*state.RowChange[crdt.Register]{{Key: "k", Name: "000"}: {}}); len(missing.MemberNames) != 1 || len(missing.KeysToLoadFully) != 0 {
		t.Errorf("of a large object %v is to be read, and all of %v", missing.MemberNames, missing.KeysToLoadFully)
	}
}

// An object with megabytes of fields does not evict all others.
func TestTable_DoesNotCacheAGiant(t *testing.T) {
	c := newShared()
	put := func(key, field, value string) {
		rows := state.NewRows()
		rows.Prefs[state.Member{Key: key, Name: field}] = &state.RowChange[crdt.Register]{New: written(value)}
		c.Update(rows, nil)
	}
	load(c, "small", "giant")
	put("small", "f", "x")
	for i := range 200 {
		put("giant", fmt.Sprint(i), strings.Repeat("v", 64<<10))
	}
	if o, known := c.Prefs.get("small"); !known || o.get("f").Empty() {
		t.Error("the small one was evicted")
	}
	if c.Stats().Bytes > 2*maxRecordBytes {
		t.Errorf("%d bytes are kept", c.Stats().Bytes)
	}
}
