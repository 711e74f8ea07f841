package position

import (
	"maps"
	"testing"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

func TestLengthen_RestoresOnlyWhatShortenOmits(t *testing.T) {
	us := func(epoch uint32) crdt.Origin { return crdt.Origin{Region: "us", Epoch: epoch} }
	const latest = maxLogsPerVector + 2
	eu, former := crdt.Origin{Region: "eu", Epoch: 1}, crdt.Vector{}
	for epoch := uint32(1); epoch < latest; epoch++ {
		former[us(epoch)] = 3
	}
	former[eu] = 4
	applied := vectorMax(former, crdt.Vector{us(latest): 5})
	tracker := New("us", "process", time.Now)
	tracker.RecordCommit(&LocalState{Origin: us(latest), Applied: applied, Stored: applied, EntryDepsByRegion: map[string]EntryDeps{
		"us": {Position: region.Position{Origin: us(latest), Seq: 2}, Deps: former},
	}})
	view := tracker.View()
	short := view.ShortenVector(applied)
	if whole := view.ExpandVector(short); len(short) != 2 || !maps.Equal(whole, applied) {
		t.Errorf("%s is lengthened to %s", short, whole)
	}
	if whole := view.ExpandVector(crdt.Vector{us(latest): 5, us(7): 0}); whole[us(7)] != 0 || whole[eu] != 0 {
		t.Errorf("a log that is named, or is no previous one, has risen: %s", whole)
	}
	if whole := view.ExpandVector(crdt.Vector{us(latest): 1}); len(whole) != 1 {
		t.Errorf("a vector before the cause is lengthened to %s", whole)
	}
}
