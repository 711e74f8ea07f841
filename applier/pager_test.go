package applier

import (
	"bufio"
	"bytes"
	"context"
	"fmt"
	"net"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pangea-db/pangea/region"
)

// A page may take as long as more of it comes: its only entry may be large, and the link slow.
func TestPager_SlowLink(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		entry := history("", 1)[0]
		var frame bytes.Buffer
		if err := region.WriteFrame(&frame, entry.Payload); err != nil {
			t.Fatal(err)
		}
		dial := func(context.Context, string, string) (net.Conn, error) {
			near, far := net.Pipe()
			go func() {
				defer far.Close()
				_, _ = http.ReadRequest(bufio.NewReader(far))
				fmt.Fprintf(far, "HTTP/1.1 200 OK\r\nContent-Length: %d\r\n\r\n", frame.Len())
				for _, b := range frame.Bytes() {
					time.Sleep(readTimeout - time.Second)
					_, _ = far.Write([]byte{b})
				}
			}()
			return near, nil
		}
		p := logPageReader{
			address: func(region string) string { return region }, client: newClient(dial), sink: receiver{}, maxBatchEvents: 1,
			deliverBatch: func(context.Context, string, *entryBatch) error { return nil },
		}
		defer p.client.CloseIdleConnections()
		if end, err := p.readPage(t.Context(), "ap", us, logTail{}, false); err != nil || end != at(entry) {
			t.Errorf("read up to %d: %v", end.seq, err)
		}
	})
}

// receiver is a Sink that takes no entries.
type receiver struct{ Sink }

func (receiver) BeginDelivery() (done func()) { return func() {} }
