package applier

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/dial"
	"github.com/pangea-db/pangea/region"
)

// readTimeout limits connecting, and each wait for data, during GET /log. A hanging read would block the recovery of a
// restarted peer, which waits until this region has finished storing the entries in transit.
const readTimeout = 5 * time.Second

// logPageReader reads log entries from other regions over HTTP (GET /log), one page at a time.
type logPageReader struct {
	address        func(region string) string
	client         *http.Client
	sink           Sink
	maxBatchEvents int
	// deliverBatch stores a batch of log entries that were read from sourceRegion.
	deliverBatch func(ctx context.Context, sourceRegion string, b *entryBatch) error
}

// Dial opens a connection, as a net.Dialer does.
type Dial func(ctx context.Context, network, address string) (net.Conn, error)

func newClient(connect Dial) *http.Client {
	if connect == nil {
		connect = (&dial.Dialer{Timeout: readTimeout}).DialContext
	}
	return &http.Client{Transport: &http.Transport{
		DialContext: func(ctx context.Context, network, address string) (net.Conn, error) {
			conn, err := connect(ctx, network, address)
			return readTimeoutConn{conn}, err
		},
		MaxIdleConnsPerHost: numRelayWorkers,
	}}
}

// readTimeoutConn applies readTimeout to each Read. http.Client.Timeout is unsuitable, because it would include the
// time spent storing entries.
type readTimeoutConn struct{ net.Conn }

func (c readTimeoutConn) Read(b []byte) (int, error) {
	if err := c.SetReadDeadline(time.Now().Add(readTimeout)); err != nil {
		return 0, err
	}
	return c.Conn.Read(b)
}

// readPage fetches the next page of log entries from sourceRegion, stores it, and returns the position reached.
// reportStreamGap notifies that region that its stream failed to deliver the next entry.
//
// The error wraps region.ErrTrimmed if the region has deleted the next entry. It is a *replicationStoppedError if an
// entry is corrupt, forked or too new.
func (p *logPageReader) readPage(ctx context.Context, sourceRegion string, log crdt.Origin, at logTail, reportStreamGap bool) (logTail, error) {
	page, err := p.requestPage(ctx, sourceRegion, log, at.seq+1, reportStreamGap)
	if err != nil {
		return at, fmt.Errorf("%w of %s at %s: %w", errLogReadFailed, log, sourceRegion, err)
	}
	defer page.Close()
	defer p.sink.BeginDelivery()()
	frames := bufio.NewReader(page)
	for {
		b := entryBatch{origin: log, lastEntry: at}
		failed := b.fill(p.maxBatchEvents, func() (r region.EncodedEntry, err error) {
			r.Payload, err = region.ReadFrame(frames)
			return r, err
		})
		if err := p.deliverBatch(ctx, sourceRegion, &b); err != nil {
			return at, err
		}
		switch at = b.lastEntry; {
		case failed == io.EOF:
			return at, nil
		case isBadEntry(failed):
			return at, &replicationStoppedError{error: fmt.Errorf("the log at %s: %w", sourceRegion, failed), sourceRegion: sourceRegion}
		case failed != nil:
			return at, fmt.Errorf("%w of %s at %s: %w", errLogReadFailed, log, sourceRegion, failed)
		}
	}
}

// requestPage sends GET /log to sourceRegion for the entries from seq on, and returns the response body.
func (p *logPageReader) requestPage(ctx context.Context, sourceRegion string, log crdt.Origin, seq uint64, reportStreamGap bool) (io.ReadCloser, error) {
	url := fmt.Sprintf("http://%s/log/%s?from=%d.%d", p.address(sourceRegion), log.Region, log.Epoch, seq)
	if reportStreamGap {
		url += "&gap=1"
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return nil, err
	}
	resp, err := p.client.Do(req)
	if err != nil {
		return nil, err
	}
	if resp.StatusCode == http.StatusOK {
		return resp.Body, nil
	}
	defer resp.Body.Close()
	if resp.StatusCode == http.StatusGone {
		return nil, region.ErrTrimmed
	}
	reason, _ := io.ReadAll(io.LimitReader(resp.Body, 512)) // if the body is unreadable, the status is enough
	return nil, fmt.Errorf("%s responded with %s: %s", url, resp.Status, strings.TrimSpace(string(reason)))
}
