package api

import (
	"context"
	"io"
	"iter"
	"log/slog"
	"net/http"
	"slices"
	"time"
)

// maxDonations is how many snapshots are sent at once. Each holds a transaction open, which
// keeps vacuum from removing dead rows.
const maxDonations = 2

// getSnapshot sends the region's whole state to the peer ?for=. A region that is not ready
// does so too: two regions that each lack the other's logs need each other's snapshot.
func (c *call) getSnapshot() error {
	query, err := c.query()
	if err != nil {
		return err
	}
	peer := query.Get("for")
	if peers := c.api.peers(); !slices.Contains(peers, peer) {
		return malformed.because("Use a ?for= of %v, the region that is to join this one's snapshot, not %.32q.", peers, peer)
	}
	if c.caller.Region != "" && !c.caller.Is(peer) {
		return c.turnAway(c.api.cfg.Trust.Forbid("Ask for the snapshot of the region that the certificate is of."))
	}
	if c.req.IsHead() {
		c.head(http.StatusOK, binary)
		return nil
	}
	select {
	case c.api.donations <- struct{}{}:
		return c.donate(peer)
	default:
		c.api.metrics.refused.Inc()
		return busy.because("Ask another region, or this one later: it is sending its snapshot to %d others.", maxDonations)
	}
}

// donation is a snapshot on its way to a peer, a chunk at a time.
type donation struct {
	*call
	next  func() ([]byte, error, bool)
	stop  func()
	slow  *time.Timer // ends the snapshot
	log   *slog.Logger
	bytes int
}

// donate answers with a snapshot, of which it has made the first chunk: an error before
// that is an answer.
func (c *call) donate(peer string) error {
	ctx, cancel := context.WithCancel(c.ctx)
	d := donation{call: c, log: c.api.cfg.Logger.With("peer", peer), slow: time.AfterFunc(c.api.cfg.ChunkTimeout, cancel)}
	d.next, d.stop = iter.Pull2(func(yield func([]byte, error) bool) {
		if err := c.api.Snapshot(ctx, peer, chunks(yield)); err != nil {
			yield(nil, err)
		}
	})
	c.api.metrics.donating.Inc()
	c.release = d.close
	first, err, _ := d.chunk()
	if err != nil {
		c.api.metrics.refused.Inc()
		return err
	}
	c.head(http.StatusOK, binary)
	c.stream(func(w io.Writer) error { return d.send(w, first) })
	return nil
}

// chunk makes the next one, within ChunkTimeout.
func (d *donation) chunk() ([]byte, error, bool) {
	d.slow.Reset(d.api.cfg.ChunkTimeout)
	defer d.slow.Stop()
	return d.next()
}

func (d *donation) close() {
	d.stop()
	d.api.metrics.donating.Dec()
	<-d.api.donations
}

// send sends the snapshot. There is no limit for all of it, only for each chunk. An error
// breaks the connection, so that the peer sees one too.
func (d *donation) send(w io.Writer, chunk []byte) (err error) {
	for more := true; more && err == nil; {
		if err = d.write(w, chunk); err == nil {
			chunk, err, more = d.chunk()
		}
	}
	m, took := d.api.metrics, time.Since(d.start).Round(time.Millisecond)
	if err != nil {
		m.broken.Inc()
		d.log.Warn("snapshot aborted; the peer will request another", "bytes", d.bytes, "took", took, "err", err)
		return err
	}
	m.sent.Inc()
	d.log.Info("snapshot sent", "bytes", d.bytes, "took", took)
	return nil
}

func (d *donation) write(w io.Writer, chunk []byte) error {
	n, err := w.Write(chunk)
	d.bytes += n
	d.api.metrics.donated.Add(float64(n))
	return err
}

// chunks is a writer that yields each chunk that is written.
type chunks func([]byte, error) bool

// Write implements io.Writer.
func (yield chunks) Write(chunk []byte) (int, error) {
	if !yield(chunk, nil) {
		return 0, io.ErrClosedPipe // the peer takes no more
	}
	return len(chunk), nil
}
