package snapshot

import (
	"bytes"
	"encoding/json"
	"slices"
	"testing"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/crdt/text"
	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
)

// Whatever runs a donor sends, their text can be joined with another and edited. Collecting and storing it change no character.
func FuzzText(f *testing.F) {
	us, eu := crdt.Origin{Region: "us", Epoch: 1}, crdt.Origin{Region: "eu", Epoch: 1}
	h := region.SnapshotHeader{Donor: "us", Logs: map[crdt.Origin]region.LogProgress{us: {Stored: 9, Applied: 9}, eu: {Stored: 9, Applied: 9}}}
	about, err := json.Marshal(h)
	if err != nil {
		f.Fatal(err)
	}
	doc, seen := text.New(nil), crdt.Vector{}
	for i, by := range []crdt.Origin{us, eu, us, eu} {
		edit(doc, i, min(i, 1), "aébc", by, seen)
		doc.Collect(crdt.Vector{us: 1}, 100)
		e := newRowEncoder(h.Vector().Origins(), format.Newest)
		if err := e.appendRow(&state.Row{Class: region.Text, Key: "k", Runs: slices.Collect(doc.Runs())}); err != nil {
			f.Fatal(err)
		}
		f.Add(e.body, uint8(i))
	}
	f.Fuzz(func(t *testing.T, body []byte, at uint8) {
		var b bytes.Buffer
		if out := newFrameWriter(&b, format.Newest); out.writeFrame(headerFrame, about) != nil || out.writeFrame(rowsFrame, body) != nil || out.writeFrame(endFrame, []byte{1, 0}) != nil {
			return
		}
		rows, _ := read(t, b.Bytes())
		if len(rows) != 1 || !isText(rows[0]) {
			return
		}
		ours, seen := text.New(nil), crdt.Vector{}
		edit(ours, 0, 0, "ours", crdt.Origin{Region: "ap", Epoch: 1}, seen)
		doc := text.Join(ours, text.New(rows[0].Runs), seen, h.Vector())
		seen.Join(h.Vector())
		place := int(at) % (doc.Len() + 1)
		edit(doc, place, min(2, doc.Len()-place), "new", us, seen)
		before := doc.String()
		for doc.Collect(seen, 100) {
			doc.Changes()
		}
		if stored := text.New(slices.Collect(doc.Runs())); stored.String() != before {
			t.Errorf("%q is stored as %q", before, stored)
		}
	})
}

// edit makes the next entry of a log, unless the text refuses that.
func edit(doc *text.Document, at, remove int, insert string, by crdt.Origin, seen crdt.Vector) {
	if op, err := doc.Splice(at, remove, insert, seen, by); err == nil {
		doc.Apply(op, crdt.Dot{Origin: by, Seq: seen[by] + 1}, seen.Clone())
		seen[by]++
	}
}
