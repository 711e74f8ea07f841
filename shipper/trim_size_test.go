package shipper

import (
	"testing"

	"github.com/pangea-db/pangea/region/stream"
)

func TestNextFirstSeq_DeletesALargeBacklogInParts(t *testing.T) {
	for name, c := range map[string]struct{ entries, bytesPerEntry, firstRetained, want uint64 }{
		"a small stream":              {1000, 100, 901, 901},
		"an outbox beyond the stream": {1000, 100, 5000, 1001},
		"an import":                   {100_000, 1023, 90_001, 1 + 16<<10},
		"a high rate":                 {1_000_000, 1023, 800_001, 100_001},
		"an entry above the limit":    {3, 32 << 20, 3, 2},
	} {
		tail := stream.Tail{FirstSeq: 1, NextSeq: c.entries + 1, Bytes: c.entries * c.bytesPerEntry}
		if got := nextFirstSeq(tail, OutboxBounds{FirstRetained: c.firstRetained}); got != c.want {
			t.Errorf("%s: the stream would begin with entry %d, want %d", name, got, c.want)
		}
	}
}
