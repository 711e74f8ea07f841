package shipper_test

import (
	"context"
	"fmt"
	"testing"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/shipper"
	"github.com/pangea-db/pangea/tests/kit/bench"
)

// BenchmarkShip is the way of one entry from its commit to JetStream's acknowledgement,
// one entry at a time, as group commits come.
func BenchmarkShip(b *testing.B) {
	for _, n := range bench.GroupCommitSizes {
		b.Run(fmt.Sprintf("events=%d", n), func(b *testing.B) {
			l := openLog(b, serve(b, b.TempDir()), us)
			shipped := &countingStream{Stream: l, batches: make(chan int)}
			s := start(b, newOutbox(us), shipped, us)
			eventually(b, "it follows", func() bool {
				tail, err := l.Tail(context.Background())
				return err == nil && tail.DamageReason == "" && !tail.Refilling && tail.NextSeq == 1
			})
			payload := bench.NewLogGenerator(us, bench.NewWriteSequence(1).All()).Next(b, n).Payload
			b.ReportAllocs()
			b.SetBytes(int64(len(payload)))
			m := bench.NewCPUMeter(b, 0)
			for seq := uint64(1); b.Loop(); seq++ {
				s.commits <- region.EncodedEntry{Seq: seq, Payload: payload}
				if got := <-shipped.batches; got != 1 {
					b.Fatalf("%d entries at once", got)
				}
			}
			m.Report(1, "message")
			s.stop()
		})
	}
}

// countingStream is a stream that says how many entries it has taken.
type countingStream struct {
	shipper.Stream
	batches chan int
}

func (t *countingStream) Publish(ctx context.Context, records []region.EncodedEntry) error {
	err := t.Stream.Publish(ctx, records)
	t.batches <- len(records)
	return err
}
