package alone

import (
	"testing"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

func TestPlayer_RewritesAnEntryAsOfNow(t *testing.T) {
	us, eu, recorded := crdt.Origin{Region: "us", Epoch: 1}, crdt.Origin{Region: "eu", Epoch: 1}, time.UnixMilli(1e12)
	entry := func(seq uint64) *region.Entry {
		return &region.Entry{
			Origin: eu, Seq: seq, Deps: crdt.Vector{eu: seq - 1}, FirstOrdinal: seq, CommittedAt: recorded,
			Events: []region.Event{{Kind: region.ProfilePut, Key: "a", Value: "1", Stamp: crdt.StampAt(recorded) + 3}},
		}
	}
	p := &fakePeer{nextReport: region.Report{Origin: eu, Applied: crdt.Vector{}, AppliedEventCounts: crdt.Vector{}, Checksums: map[crdt.Origin]region.Checksum{}}}
	first, second := entry(1), entry(2)
	if err := p.restampAndAppend(first, time.Hour); err != nil {
		t.Fatal(err)
	}
	p.receiveEntry(&region.Entry{Origin: us, Seq: 7, Checksum: region.Checksum{7}})
	if err := p.restampAndAppend(second, time.Hour); err != nil {
		t.Fatal(err)
	}

	got, err := region.Decode(second.Payload)
	if err != nil {
		t.Fatal(err)
	}
	if now := recorded.Add(time.Hour); !got.CommittedAt.Equal(now) || got.Events[0].Stamp != crdt.StampAt(now)+3 {
		t.Errorf("committed at %v with a stamp of %v, want %v", got.CommittedAt, got.Events[0].Stamp.Time(), now)
	}
	if got.Deps[us] != 7 || !got.ExtendsChecksumChain(first.Checksum) {
		t.Errorf("it depends on %s, and follows the first entry: %t", got.Deps, got.ExtendsChecksumChain(first.Checksum))
	}
	if r := p.currentReport(); r.Head.Checksum != got.Checksum || r.Stored.String() != "eu=2,us=7" || r.Checksums[us] != (region.Checksum{7}) {
		t.Errorf("the report is %+v", r)
	}
	if p.restampAndAppend(entry(4), time.Hour) == nil {
		t.Error("an entry after a gap is played")
	}
}
