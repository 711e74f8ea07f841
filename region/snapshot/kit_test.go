package snapshot_test

import (
	"bytes"
	"fmt"
	"iter"
	"slices"
	"testing"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/crdt/text"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/snapshot"
	"github.com/pangea-db/pangea/region/state"
)

var (
	us  = crdt.Origin{Region: "us", Epoch: 1}
	eu  = crdt.Origin{Region: "eu", Epoch: 1}
	eu9 = crdt.Origin{Region: "eu", Epoch: 9}
)

// each yields items, and then err unless it is nil.
func each[T any](items []T, err error) iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		for _, item := range items {
			if !yield(item, nil) {
				return
			}
		}
		if err != nil {
			var none T
			yield(none, err)
		}
	}
}

// log is entries of one origin from one seq up to another.
func log(origin crdt.Origin, from, to uint64) (records []region.EncodedEntry) {
	for seq := from; seq <= to; seq++ {
		e := region.Entry{
			Origin: origin, Seq: seq, Deps: crdt.Vector{origin: seq - 1}, FirstOrdinal: seq, CommittedAt: time.UnixMicro(1),
			Events: []region.Event{{Kind: region.ProfilePut, Key: "k", Stamp: 1, Value: "7"}},
		}
		e.Encode(nil, region.Checksum{})
		records = append(records, region.EncodedEntry{Seq: seq, Payload: e.Payload})
	}
	return records
}

// content is all of a snapshot.
type content struct {
	header  region.SnapshotHeader
	rows    []state.Row
	waiting []region.EncodedEntry
}

// sample has a row of each class, n profiles more, and waiting entries of two logs.
func sample(n int) content {
	meta := crdt.Meta{Stamp: 5, Origin: eu9, Seq: 3, Ordinal: 30}
	register := crdt.Register{Meta: meta, Value: `{"name":"Ada Lovelace","mail":"ada@example.org"}`}
	c := content{
		header: region.SnapshotHeader{
			Donor: "us", EstimatedRows: int64(n), Format: region.Text.MinFormat(),
			Logs: map[crdt.Origin]region.LogProgress{
				us:  {Stored: 8, Applied: 8, Ordinal: 80},
				eu:  {Stored: 4, Applied: 2, Ordinal: 20, Checksum: region.Checksum{1}},
				eu9: {Stored: 6, Applied: 3, Ordinal: 30},
			},
		},
		waiting: slices.Concat(log(eu, 3, 4), log(eu9, 4, 6)),
	}
	for i := range n {
		c.rows = append(c.rows, state.Row{Class: region.Profile, Key: fmt.Sprintf("user:%07d", i), Register: register})
	}
	c.rows = append(c.rows,
		state.Row{Class: region.Counter, Key: "k", Counter: crdt.Shares{us: {PN: crdt.PN{P: 1}}, eu: {PN: crdt.PN{N: crdt.MaxPN}}}},
		state.Row{Class: region.Tags, Key: "k", MemberName: "go", Dots: crdt.Dots{{Origin: us, Ordinal: 9, Seq: 1}, {Origin: eu9, Ordinal: 8, Seq: 2}}},
		state.Row{Class: region.Tags, Key: "k", MemberName: "sql", Dots: crdt.Dots{{Origin: us, Ordinal: 10, Seq: 1}}},
		state.Row{Class: region.Prefs, Key: "k", MemberName: "theme", Register: crdt.Register{Meta: meta, Null: true}},
		state.Row{Class: region.Handle, Key: "k", Register: register},
		state.Row{Class: region.Text, Key: "k", Runs: manyRuns(9)},
		state.Row{Class: region.Text, Key: "l", Runs: manyRuns(1)},
	)
	return c
}

// manyRuns has the start of a text, and n runs with all that one can have.
func manyRuns(n int) []text.Run {
	runs := []text.Run{{Place: -10, Seen: crdt.Vector{}}}
	for i := range n {
		runs = append(runs, text.Run{
			ID: text.ID{Origin: eu9, N: uint64(i) + 1}, Place: int64(i) - 9, Text: "é", Seq: 3,
			Removed: crdt.Vector{us: 7}, After: text.ID{Origin: us, N: 4}, Seen: crdt.Vector{us: 6, eu: 1},
		})
	}
	return runs
}

func (c content) encode(t testing.TB) []byte {
	t.Helper()
	var b bytes.Buffer
	if err := snapshot.Write(&b, c.header, each(c.rows, nil), each(c.waiting, nil)); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

// decode reads all of a stream, or up to the first error.
func decode(stream []byte) (c content, err error) {
	r, err := snapshot.NewReader(bytes.NewReader(stream))
	if err != nil {
		return c, err
	}
	c.header = r.Header
	for row, err := range r.Rows() {
		if err != nil {
			return c, err
		}
		c.rows = append(c.rows, row)
	}
	for e, err := range r.UnappliedEntries() {
		if err != nil {
			return c, err
		}
		c.waiting = append(c.waiting, region.EncodedEntry{Seq: e.Seq, Payload: e.Payload})
	}
	return c, nil
}
