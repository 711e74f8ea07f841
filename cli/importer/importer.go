package importer

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"sync/atomic"
	"time"

	"github.com/pangea-db/pangea/cli/importer/input"
	"github.com/pangea-db/pangea/client"
	"github.com/pangea-db/pangea/internal/poll"
)

const retryPause = 500 * time.Millisecond

// importer runs one import.
type importer struct {
	session               *client.Session
	records               *recordReader
	report                *report
	check, merge, restock bool
	timeout               time.Duration // of a request
	tagsAreNew            atomic.Bool   // whether the latest chunk had only single tags that the region lacked
	successes             atomic.Int64
}

// run imports all rows. If the input breaks off, it finishes the rows before that point.
func (im *importer) run(ctx context.Context) (inputErr error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var running []*chunk
	for bytes, maxRows := 0, minChunkRows; inputErr == nil || len(running) > 0; running = slices.Delete(running, 0, 1) {
		for inputErr == nil && len(running) < maxRunningChunks && bytes < maxRunningChunks*maxChunkBytes {
			c := &chunk{maxRows: maxRows}
			inputErr = im.records.fillChunk(c)
			c.task.Go(func() error { return im.importChunk(ctx, c) })
			running, bytes = append(running, c), bytes+c.bytes
		}
		if err := cmp.Or(running[0].task.Wait(), ctx.Err()); err != nil {
			return err
		}
		if err := im.report.add(running[0].records); err != nil {
			return err
		}
		bytes, maxRows = bytes-running[0].bytes, running[0].nextMaxRows(im.timeout)
		read, total := im.records.mapping.reader.Progress()
		im.report.progress.Update(im.report.rows, read, total)
		if inputErr == input.ErrIdle && len(running) == 1 { // All rows so far are done, so wait for more.
			inputErr = nil
		}
	}
	if inputErr == io.EOF {
		return nil
	}
	return inputErr
}

// importChunk imports the valid rows of c. Each retry begins with a read, and so repeats only what is missing.
func (im *importer) importChunk(ctx context.Context, c *chunk) error {
	defer func(begun time.Time) { c.took = time.Since(begun) }(time.Now())
	valid := slices.DeleteFunc(slices.Clone(c.records), func(r *record) bool { return r.err != nil })
	onlyAdds := !im.check && len(valid) > 0 && !slices.ContainsFunc(valid, func(r *record) bool { return len(r.tags) != 1 || r.expires != nil })
	if !onlyAdds || !im.tagsAreNew.Load() || !im.addTagsUnread(ctx, valid) {
		if err := im.retry(ctx, func() error { return im.attempt(ctx, c, valid) }); err != nil {
			return err
		}
	}
	im.tagsAreNew.Store(onlyAdds && !slices.ContainsFunc(valid, func(r *record) bool { return r.err != nil || r.difference == "" }))
	return nil
}

// addTagsUnread adds the tag of each record without the read, which is a quarter of the cost. The region reports which
// tags were new. The result is false if the chunk needs another attempt.
func (im *importer) addTagsUnread(ctx context.Context, records []*record) bool {
	w := writer{importer: im}
	for _, r := range records {
		w.line(ctx, r).Next(client.Report(&r.outcome)).AddTag(r.Key, r.tags[0])
	}
	if w.flush(ctx); w.err == nil {
		im.successes.Add(1)
	}
	return w.err == nil
}

// waitForSecondRegion waits until a peer has stored all writes of the region, including those of an earlier run. It
// asks for that with a write that changes nothing.
func (im *importer) waitForSecondRegion(ctx context.Context) error {
	err := im.retry(ctx, func() error { return im.session.RemoveTag(ctx, "pangea-import", rand.Text(), client.With(client.Peer)) })
	if err != nil {
		return fmt.Errorf("no second region has confirmed the import: %w", err)
	}
	return nil
}

// retry repeats attempt until no chunk has made progress for two timeouts. One would not suffice: the progress of a slow
// chunk shows only after its request has timed out.
func (im *importer) retry(ctx context.Context, attempt func() error) error {
	err, retryFor := attempt(), 2*im.timeout
	for end, seen := time.Now().Add(retryFor), im.successes.Load(); isTemporary(err) && time.Now().Before(end) && poll.Sleep(ctx, retryPause); {
		if err = attempt(); im.successes.Load() > seen { // A region that slows batches down refuses some of them.
			end, seen = time.Now().Add(retryFor), im.successes.Load()
		}
	}
	if err != nil {
		return fmt.Errorf("%w (when that is resolved, run the same command again to continue)", err)
	}
	im.successes.Add(1)
	return nil
}

func (im *importer) attempt(ctx context.Context, of *chunk, records []*record) error {
	stored, err := im.read(ctx, records)
	w := writer{importer: im, err: err}
	changes, missing := make([]*change, len(records)), 0
	for i, r := range records {
		if r.err = nil; w.err != nil {
			break
		}
		switch item := stored.items[r.Ref]; {
		case item.Err != nil && !errors.Is(item.Err, client.ErrNotFound):
			w.setResult(r, item.Err)
		case r.hasExpired():
			r.err = expiredResult(r, item)
		default:
			c := im.compare(r, stored)
			r.difference = cmp.Or(r.difference, c.content, c.expiry)
			changes[i], missing = &c, missing+c.size()
		}
	}
	if w.err == nil {
		im.noteMissing(of, missing)
	}
	for i, c := range changes {
		if c != nil && w.err == nil && !im.check {
			w.write(ctx, records[i], *c)
		}
	}
	w.flush(ctx)
	// The next read may miss an edit whose outcome is unknown, and a repeated edit would double its text. So the cause is
	// not wrapped, which makes the error final.
	if errors.Is(w.err, client.ErrUnknown) && slices.ContainsFunc(records, func(r *record) bool { return r.Class == client.ClassText && r.difference != "" }) {
		return fmt.Errorf("%v; wait until the region is back", w.err)
	}
	return w.err
}

// noteMissing counts an attempt that has timed out as a success if it has written a part of c.
func (im *importer) noteMissing(c *chunk, missing int) {
	if missing < c.missing {
		im.successes.Add(1)
	}
	c.missing = min(missing, cmp.Or(c.missing, missing)) // Another region may have fewer of them.
}

// isTemporary reports whether another attempt may succeed.
func isTemporary(err error) bool {
	p, ok := errors.AsType[*client.Problem](err)
	return ok && p.Status >= http.StatusInternalServerError || errors.Is(err, context.DeadlineExceeded) ||
		errors.Is(err, client.ErrUnknown) || errors.Is(err, client.ErrOutdated) || errors.Is(err, client.ErrGone)
}

// concernsOnlyRow reports whether err refuses one row. Any other error would recur for the following rows.
func concernsOnlyRow(err error) bool {
	p, ok := errors.AsType[*client.Problem](err)
	return ok && (p.Name() == "reserved" ||
		!isTemporary(err) && !p.Foreign() && p.Status != http.StatusUnauthorized && p.Status != http.StatusForbidden)
}
