package api

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"time"

	"github.com/pangea-db/pangea/internal/atomicfile"
	"github.com/pangea-db/pangea/internal/poll"
	"github.com/pangea-db/pangea/region/contract"
)

// setDrained serves POST and DELETE of /drain.
func (c *httpCall) setDrained() error {
	if c.caller.IsRouter { // Routers before 0.4 forward this route for any writer.
		return problemForbidden.withDetail("Send this request to the region itself, as pangea drain does.")
	}
	if err := c.checkOriginAndContentType(); err != nil {
		return err
	}
	_, previous := c.api.DrainOrder() // It may come from a machine whose clock is ahead.
	mark := fmt.Sprintf("%t; since=%s", c.req.IsPost(), time.Unix(0, max(time.Now().UnixNano(), previous+1)).UTC().Format(time.RFC3339Nano))
	if file := c.api.cfg.DrainFile; file != "" {
		if err := atomicfile.Write(file, []byte(mark), 0o600); err != nil {
			return problemNotReady.withDetail("Make the region's data directory writable, and try again: %v.", err)
		}
	}
	c.api.drainMark.Store(mark)
	return c.respondJSON(map[string]any{"region": c.api.cfg.Region, "drained": c.req.IsPost()})
}

// DrainOrder returns the last order to /drain, and its time in nanoseconds since 1970. Both are zero if there was none.
func (a *API) DrainOrder() (mark string, orderedAt int64) {
	mark = a.drainMark.Load().(string)
	_, since, _ := strings.Cut(mark, "since=")
	if at, err := time.Parse(time.RFC3339Nano, since); err == nil {
		orderedAt = at.UnixNano()
	}
	return mark, orderedAt
}

// ReplaceDrainOrder adopts an order that an earlier process has received, unless the last order is no longer old.
func (a *API) ReplaceDrainOrder(old, adopted string) { a.drainMark.CompareAndSwap(old, adopted) }

// writeAdmission counts the writes in progress, so that a stopping region knows when its last one has ended.
type writeAdmission struct {
	stopped      atomic.Bool
	batchesEnded atomic.Bool // whether batches in progress must refuse their remaining lines
	inProgress   atomic.Int64
}

// StopWrites makes the API refuse all further writes, and waits for those in progress. It returns an error if ctx ends
// first. Reads are still served.
func (a *API) StopWrites(ctx context.Context) error {
	a.writes.stopped.Store(true)
	a.endBatchesAfterGrace()
	return poll.Until(ctx, 5*time.Millisecond, func() (bool, error) { return a.writes.inProgress.Load() == 0, nil })
}

// endBatchesAfterGrace makes batches refuse their remaining lines after Config.BatchShutdownGrace. Their clients thus
// learn which lines were written, and the peers can receive all of those, before the region stops.
func (a *API) endBatchesAfterGrace() {
	time.AfterFunc(a.cfg.BatchShutdownGrace, a.endBatches)
}

func (a *API) endBatches() {
	a.writes.batchesEnded.Store(true)
	if a.cfg.RefuseBatches != nil {
		a.cfg.RefuseBatches()
	}
}

// admitWrite counts the call as a write in progress until it finishes, or refuses it after StopWrites.
func (c *httpCall) admitWrite() error {
	writes := &c.api.writes
	writes.inProgress.Add(1) // This comes first, so that StopWrites sees the write or the write sees StopWrites.
	if writes.stopped.Load() {
		writes.inProgress.Add(-1)
		return c.refuseAsStopping()
	}
	c.isAdmittedWrite = true
	return nil
}

func (c *httpCall) refuseAsStopping() error {
	c.req.Response.Header.Set(contract.StoppingHeader, "true")
	return errShuttingDown()
}

func errShuttingDown() *problem {
	return problemNotReady.withDetail("Try another region: this one is shutting down.")
}
