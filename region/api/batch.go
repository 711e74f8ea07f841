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
	maxBatch      = 8 << 20 // bytes of a batch
	maxBatchLines = 100_000
	// batchPart is how many lines are submitted at once: their answers are sent
	// before the next ones are.
	batchPart = 1000
)

// batch answers each line of NDJSON with one line. The whole body was read first:
// many clients send all of it before they read any answer, and a server that does
// otherwise would stand still with them.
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
		c.req.Response.Header.Del("X-Version-Vector") // it would lack what the other parts show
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

// batch is a batch under way.
type batch struct {
	*call
	atomic bool   // all lines are written, or none
	rest   []byte // lines not taken yet
	taken  int    // lines taken
	lines  []line // of this part
}

// next takes up to n lines, leaving out blank ones.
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

// turn waits until few enough batches commit a part. A slow client takes its answers between two turns.
func (b *batch) turn() error {
	wait := b.api.cfg.Timeout
	if !b.streams { // a router waits no longer than that for the turn and the commit together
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

// send sends the answers of each part, of which the first is ready, before the next one
// is submitted. The header X-Version-Vector covers a batch of one part; the trailer of the
// same name each batch, as does the last line.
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
	if b.streams { // else the header itself has not been sent
		if err := header.AddTrailer("X-Version-Vector"); err != nil {
			return err
		}
	}
	header.Set("X-Version-Vector", b.version.value)
	return nil
}

// part commits the lines taken, answers them, and ends the turn.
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

// refuse has err answer the lines that have no error yet.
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
	ctx := b.trace.Into(b.api.deadlines.after(b.api.cfg.Timeout+b.cond.ackWait, time.Now()))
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

// answer appends the answer to a line. Its vector covers the lines before it too.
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
			out = appendLevel(out, region.LevelOf(l.res.Value))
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
