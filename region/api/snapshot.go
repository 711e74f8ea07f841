package api

import (
	"context"
	"io"
	"iter"
	"log/slog"
	"net/http"
	"net/url"
	"slices"
	"time"
)

// maxSnapshotTransfers limits how many snapshots are sent at once. Each holds a transaction open, which keeps vacuum
// from removing dead rows.
const maxSnapshotTransfers = 2

// getSnapshot streams the region's whole state to the peer named by ?for=. It works even if this region is not ready.
// Otherwise two regions that each need the other's snapshot to become ready would deadlock.
func (c *httpCall) getSnapshot(query url.Values) error {
	peer := query.Get("for")
	if peers := c.api.peerNames(); !slices.Contains(peers, peer) {
		return problemMalformed.withDetail("Use a ?for= of %v, the region that is to install this one's snapshot, not %.32q.", peers, peer)
	}
	if c.caller.Region != "" && !c.caller.MayActAs(peer) {
		return c.authProblem(c.api.cfg.Trust.RefuseAsForbidden("Set ?for= to the region that the client certificate names."))
	}
	if c.req.IsHead() {
		c.setHeaders(http.StatusOK, contentBinary)
		return nil
	}
	select {
	case c.api.snapshotSlots <- struct{}{}:
		return c.sendSnapshot(peer)
	default:
		c.api.metrics.snapshotsRefused.Inc()
		return problemBusy.withDetail("Ask another region, or this one later: it is sending its snapshot to %d others.", maxSnapshotTransfers)
	}
}

// snapshotTransfer streams a snapshot to a peer in chunks.
type snapshotTransfer struct {
	*httpCall
	pullChunk    func() ([]byte, error, bool)
	stopIterator func()
	chunkTimer   *time.Timer // cancels the transfer if the database takes too long for a chunk
	log          *slog.Logger
	bytesSent    int
}

// sendSnapshot streams a snapshot to peer. It produces the first chunk before sending the headers, so that an early
// failure becomes an error response.
func (c *httpCall) sendSnapshot(peer string) error {
	ctx, cancel := context.WithCancel(c.ctx)
	d := snapshotTransfer{httpCall: c, log: c.api.cfg.Logger.With("peer", peer), chunkTimer: time.AfterFunc(c.api.cfg.SnapshotChunkTimeout, cancel)}
	d.pullChunk, d.stopIterator = iter.Pull2(func(yield func([]byte, error) bool) {
		if err := c.api.WriteSnapshot(ctx, peer, yieldWriter(yield)); err != nil {
			yield(nil, err)
		}
	})
	c.api.metrics.snapshotsActive.Inc()
	c.cleanup = d.close
	first, err, _ := d.nextChunk()
	if err != nil {
		c.api.metrics.snapshotsRefused.Inc()
		return err
	}
	c.setHeaders(http.StatusOK, contentBinary)
	c.streamResponse(func(w io.Writer) error { return d.sendAllChunks(w, first) })
	return nil
}

// nextChunk returns the next chunk of the snapshot, waiting at most SnapshotChunkTimeout.
func (d *snapshotTransfer) nextChunk() ([]byte, error, bool) {
	d.chunkTimer.Reset(d.api.cfg.SnapshotChunkTimeout)
	defer d.chunkTimer.Stop()
	return d.pullChunk()
}

func (d *snapshotTransfer) close() {
	d.stopIterator()
	d.api.metrics.snapshotsActive.Dec()
	<-d.api.snapshotSlots
}

// sendAllChunks writes chunk and all following chunks to w. Timeouts apply per chunk, not to the whole snapshot. An error closes
// the connection, so that the peer notices the failure.
func (d *snapshotTransfer) sendAllChunks(w io.Writer, chunk []byte) (err error) {
	for more := true; more && err == nil; {
		if err = d.write(w, chunk); err == nil {
			chunk, err, more = d.nextChunk()
		}
	}
	m, took := d.api.metrics, time.Since(d.startedAt).Round(time.Millisecond)
	if err != nil {
		m.snapshotsAborted.Inc()
		d.log.Warn("snapshot aborted; the peer will request another", "bytes", d.bytesSent, "took", took, "err", err)
		return err
	}
	m.snapshotsSent.Inc()
	d.log.Info("snapshot sent", "bytes", d.bytesSent, "took", took)
	return nil
}

func (d *snapshotTransfer) write(w io.Writer, chunk []byte) error {
	n, err := w.Write(chunk)
	d.bytesSent += n
	d.api.metrics.snapshotBytes.Add(float64(n))
	return err
}

// yieldWriter adapts an iterator's yield function to io.Writer.
type yieldWriter func([]byte, error) bool

// Write implements io.Writer.
func (yield yieldWriter) Write(chunk []byte) (int, error) {
	if !yield(chunk, nil) {
		return 0, io.ErrClosedPipe // The transfer has stopped.
	}
	return len(chunk), nil
}
