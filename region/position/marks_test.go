package position

import (
	"testing"
	"time"

	"github.com/pangea-db/pangea/crdt"
)

// The number of marks is bounded, and neither the oldest nor the newest is discarded.
func TestMarks_AreBounded(t *testing.T) {
	eu, start := crdt.Origin{Region: "eu", Epoch: 1}, time.Unix(0, 0)
	at := func(seq uint64) time.Time { return start.Add(time.Duration(seq) * time.Second) }
	var m headHistory
	const last = 3 * maxHeadSamples
	for seq := uint64(1); seq <= last; seq++ {
		m.add(eu, seq, at(seq))
		m.add(eu, seq, at(seq+1)) // says nothing new
	}
	if len(m.points) > maxHeadSamples {
		t.Errorf("%d marks", len(m.points))
	}
	for _, applied := range []uint64{0, last - maxHeadSamples*9/10, last - 1} {
		if got, want := m.firstBeyond(eu, applied), at(applied+1); !got.Equal(want) {
			t.Errorf("beyond %d since %s, want %s", applied, got, want)
		}
	}
	if got := m.firstBeyond(eu, last); !got.IsZero() || len(m.after(eu, last).points) != 0 {
		t.Errorf("nothing is missing since %s, by %d marks", got, len(m.points))
	}
}
