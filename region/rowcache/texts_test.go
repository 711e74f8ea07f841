package rowcache

import (
	"strings"
	"testing"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/crdt/text"
	"github.com/pangea-db/pangea/region/state"
)

var us = crdt.Origin{Region: "us", Epoch: 1}

// insert edits a text as the writer does, at its start.
func insert(d *text.Document, seq uint64, chars string) {
	seen := crdt.Vector{us: seq - 1}
	op, err := d.Splice(0, 0, chars, seen, us)
	if err != nil {
		panic(err)
	}
	d.Apply(op, crdt.Dot{Origin: us, Seq: seq}, seen)
}

func commit(c *classes, key string, d *text.Document, seq uint64) {
	rows := state.NewRows()
	rows.Text[key] = d
	c.Update(rows, crdt.Vector{us: seq})
}

// newText commits a text of so many times ten characters.
func newText(c *classes, key string, tens uint64) *text.Document {
	d := text.New(nil)
	chars := strings.Repeat("x", 10*int(min(tens, 5000))) // an edit has no more
	for seq := range max(1, tens/5000) {
		insert(d, seq+1, chars)
	}
	commit(c, key, d, 1)
	return d
}

// A long text that somebody edits does not drive the others out.
func TestTexts_CountOnce(t *testing.T) {
	c := newShared()
	newText(c, "short", 1)
	long := newText(c, "long", 100_000)
	for seq := range uint64(30) {
		insert(long, seq+21, "x")
		commit(c, "long", long, seq+21)
	}
	if c.Text.Document("short") == nil {
		t.Error("the short text is gone")
	}
}

// Readers do not touch a document, which the writer may be changing.
func TestTexts_AreReadWhileTheyChange(t *testing.T) {
	c := newShared()
	d := newText(c, "k", 1)
	read := make(chan string)
	go func() {
		value, _, _ := c.Text.Read("k")
		read <- value
	}()
	for seq := range uint64(300) {
		insert(d, seq+2, "y")
	}
	if value := <-read; value != "xxxxxxxxxx" {
		t.Errorf("a reader has %q", value)
	}
}

// What the database had said of a text is not cached if the writer has committed it since.
func TestTexts_LoadLosesToACommit(t *testing.T) {
	c := newShared()
	load := func(during func()) (size int) {
		t.Helper()
		size, err := c.Text.Load([]string{"k"}, func([]string) (map[string]*text.Document, crdt.Vector, error) {
			during()
			return map[string]*text.Document{"k": text.New(nil)}, crdt.Vector{us: 1}, nil
		})
		if err != nil {
			t.Fatal(err)
		}
		return size
	}
	load(func() {
		newText(c, "k", 1)
		c.Clear()
		c.EnableReaders(nil)
	})
	if _, _, known := c.Text.Read("k"); known {
		t.Error("a text is cached from before the session")
	}
	load(func() { newText(c, "k", 1) })
	if value, _, _ := c.Text.Read("k"); len(value) != 10 {
		t.Errorf("a reader has %q", value)
	}
	if load(func() { t.Error("a cached text is read again") }) == 0 {
		t.Error("a cached text has no size")
	}
}
