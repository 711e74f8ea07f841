package command

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/Shopify/toxiproxy/v2/stream"
	"github.com/Shopify/toxiproxy/v2/toxics"
)

// At the limit's rate, toxiproxy would keep the data of a dead connection for hours.
func TestBandwidthToxic_DiscardsAtOnceAfterTheOutputHasEnded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		begun := time.Now()
		input, ended := make(chan *stream.StreamChunk, 1), make(chan struct{})
		input <- &stream.StreamChunk{Data: make([]byte, 32<<10), Timestamp: begun}
		close(input)
		close(ended)
		stub := toxics.NewToxicStub(input, make(chan *stream.StreamChunk))
		stub.OutputDone = ended
		(&bandwidthToxic{Rate: 1}).Pipe(stub)
		if took := time.Since(begun); took > 0 {
			t.Errorf("discarding took %v", took)
		}
	})
}
