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
	var m logHeadHistory
	const last = 3 * maxHeadSamples
	for seq := uint64(1); seq <= last; seq++ {
		m.add(eu, seq, at(seq))
		m.add(eu, seq, at(seq+1)) // says nothing new
	}
	if len(m.samples) > maxHeadSamples {
		t.Errorf("%d marks", len(m.samples))
	}
	for _, applied := range []uint64{0, last - maxHeadSamples*9/10, last - 1} {
		if got, want := m.timeFirstExceeded(eu, applied), at(applied+1); !got.Equal(want) {
			t.Errorf("beyond %d since %s, want %s", applied, got, want)
		}
	}
	if got := m.timeFirstExceeded(eu, last); !got.IsZero() || len(m.samplesAfter(eu, last).samples) != 0 {
		t.Errorf("nothing is missing since %s, by %d marks", got, len(m.samples))
	}
}
