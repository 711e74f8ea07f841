package api

import (
	"bytes"
	"cmp"
	"io"
	"net/http"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

const (
	maxBatch      = 8 << 20 // size limit of a batch's body
	maxBatchLines = 100_000
	// linesPerChunk is the number of lines that are committed together. Their results are sent before the next chunk is
	// committed.
	batchPart = 1000
)

// postBatch serves POST /batch, with one NDJSON result line per request line. The whole body has already been read:
// many clients send everything before they read, and would deadlock with a server that responded earlier.
func (c *call) batch() error {
	atomic, err := c.isAtomic()
	if err := cmp.Or(err, c.checkBatch()); err != nil {
		return err
	}
	b := batch{call: c, atomic: atomic, rest: bytes.TrimSpace(c.raw)}
	if atomic {
		return b.atomically()
	}
	if err := b.turn(); err != nil {
		return err
	}
	c.version = &spelled{}
	b.next(batchPart)
	b.part()
	c.head(http.StatusOK, lineJSON)
	if len(b.rest) > 0 {
		c.req.Response.Header.Del("X-Version-Vector") // The header would not cover the later chunks.
	}
	return c.parts(b.send)
}

func (c *call) checkBatch() error {
	if bytes.Count(bytes.TrimSuffix(c.raw, []byte{'\n'}), []byte{'\n'}) >= maxBatchLines {
		return tooLarge.because("Send at most %d lines in a batch.", maxBatchLines)
	}
	if len(bytes.TrimSpace(c.raw)) == 0 {
		return malformed.because("Send one JSON object a line.")
	}
	return nil
}

// batch is the state of a POST /batch request in progress.
type batch struct {
	*call
	atomic bool   // whether the lines are written all or nothing
	rest   []byte // remainder of the body
	taken  int    // number of lines parsed so far
	lines  []line // lines of the current chunk
}

// nextChunk parses up to n non-blank lines into b.lines, and reports whether there were any.
func (b *batch) next(n int) bool {
	b.lines = b.lines[:0]
	for len(b.rest) > 0 && len(b.lines) < n {
		var text []byte
		text, b.rest, _ = bytes.Cut(b.rest, []byte{'\n'})
		if text = bytes.TrimSpace(text); len(text) > 0 {
			b.lines = append(b.lines, b.parse(text))
			b.taken++
		}
	}
	return len(b.lines) > 0
}

// acquireSlot waits for one of the slots that limit concurrent batch commits. A slot is held per chunk, and not while a
// slow client reads the results.
func (b *batch) turn() error {
	wait := b.api.cfg.Timeout
	if !b.streams { // For the first chunk, this wait and the commit must both fit into the router's timeout.
		wait /= 5
	}
	ctx := b.api.deadlines.after(wait, time.Now())
	select {
	case b.api.batches <- struct{}{}:
		return nil
	case <-ctx.Done():
		return busy.because("Nothing was written: too many batches at once, try again in a second.")
	}
}

// streamResults sends the results of the first chunk, which is already committed, and then commits and sends each
// further chunk. The X-Version-Vector header is set only for a batch of one chunk. The trailer of that name and the
// last line always cover the whole batch.
func (b *batch) send(w io.Writer) error {
	for {
		if _, err := w.Write(b.out); err != nil {
			return err
		}
		if !b.next(batchPart) {
			return b.trail()
		}
		if err := b.turn(); err != nil {
			b.refuse(err)
			b.answers()
			continue
		}
		b.part()
	}
}

func (b *batch) trail() error {
	header := &b.req.Response.Header
	if b.streams { // Without streaming, the headers are still unsent and no trailer is needed.
		if err := header.AddTrailer("X-Version-Vector"); err != nil {
			return err
		}
	}
	header.Set("X-Version-Vector", b.version.value)
	return nil
}

// commitChunk commits the current chunk, encodes its results, and releases the batch slot.
func (b *batch) part() {
	defer func() { <-b.api.batches }()
	writes := make([]region.Write, 0, len(b.lines))
	for _, l := range b.lines {
		if l.err == nil {
			l.w.Awaited = b.cond.ack.byPeers()
			writes = append(writes, l.w)
		}
	}
	if len(writes) > 0 {
		b.commit(writes)
	}
	b.answers()
}

// failLines sets err on each line of the current chunk that has no error yet.
func (b *batch) refuse(err error) {
	for n := range b.lines {
		if l := &b.lines[n]; l.err == nil {
			l.err = err
		}
	}
}

func (b *batch) answers() {
	b.out = b.out[:0]
	for i := range b.lines {
		b.answer(&b.lines[i])
	}
}

func (b *batch) commit(writes []region.Write) {
	ctx := b.trace.AddToContext(b.api.deadlines.after(b.api.cfg.Timeout+b.cond.ackWait, time.Now()))
	results, errs := b.api.Rights.SellEach(ctx, writes, time.Now().Add(b.cond.ackWait), b.api.Writer.DoAll)
	entries, i := crdt.Vector{}, 0
	for n := range b.lines {
		if l := &b.lines[n]; l.err == nil {
			if l.res, l.err = results[i], errs[i]; l.err == nil {
				b.dependsOn(entries, &l.res)
			}
			i++
		}
	}
	b.ctx = ctx
	if err := b.waitStored(entries); err != nil {
		b.refuse(err)
	}
}

// appendResult appends the result of l to the response. Its version vector also covers all earlier lines.
func (b *batch) answer(l *line) {
	out := append(b.out, '{')
	if l.err != nil {
		out = b.appendProblem(out, b.asProblem(l.err))
	} else {
		out = append(out, `"status":200`...)
	}
	if l.id != "" {
		out = appendString(append(out, `,"id":`...), l.id)
	}
	if l.err == nil {
		if l.w.Op == region.IncrCounter {
			out = appendCount(append(out, `,"value":`...), l.res.Value)
		}
		if l.w.Class() == region.Stock {
			out = appendLevel(out, region.ParseStockLevel(l.res.Value))
		}
		if l.res.Replayed {
			out = append(out, `,"replayed":true`...)
		}
	}
	if shown := b.version.vector; !shown.Covers(l.res.Vector) {
		shown = shown.Clone()
		shown.Join(l.res.Vector)
		b.at(shown)
	}
	if l.err == nil || b.version.value != "" {
		out = b.appendVersion(out)
	}
	b.out = append(out, '}', '\n')
}
