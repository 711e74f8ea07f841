package importer

import (
	"cmp"
	"context"
	"slices"

	"github.com/pangea-db/pangea/client"
)

const (
	maxBatchLines  = 1000
	maxBatchBytes  = 1 << 20 // of content; with escapes and keys, a batch then stays below 8 MiB
	maxPatchFields = 1000
	// Larger content gets a request of its own, because it might not fit in a line of a batch together with its key.
	maxLineContent = 60 << 10
	// Escapes can make a text six times as long, and a line may have 256 KiB.
	maxLineText = 40 << 10
)

// writer sends the writes of a chunk in batches, and stores each result in the write's record.
type writer struct {
	*importer
	batch   client.Batch
	records []*record // the record of each line of the batch
	bytes   int       // the size of the values and texts in the batch
	err     error     // the first failure that was not the refusal of a row
}

// write applies c to the stored record. Content and expiry go in one write, so that no interruption separates them.
func (w *writer) write(ctx context.Context, r *record, c change) {
	var opts []client.Option
	if c.expiry != "" {
		opts = append(opts, client.Until(*r.expires))
	}
	switch {
	// The read may have missed other regions' writes, so the region compares counters and stock again.
	case r.Class == client.ClassCounter:
		w.line(ctx, r).Next(append(opts, client.Report(&r.outcome))...).SetCounter(r.Key, r.count)
	case r.Class == client.ClassStock:
		w.line(ctx, r).Next(client.Report(&r.outcome)).SetStock(r.Key, r.count, w.restock)
	// A claim of a failed attempt may still be undone, so it is repeated even if the read has shown it.
	case r.Class == client.ClassHandle && r.difference != "":
		w.line(ctx, r).Claim(r.Key, r.text)
	case c.content == "" && c.expiry != "":
		w.line(ctx, r).Expire(r.Class, r.Key, opts[0])
	case c.content == "":
	case r.Class == client.ClassProfile && len(r.value) > maxLineContent:
		w.setResult(r, w.session.PutProfile(ctx, r.Key, r.value, opts...))
	case r.Class == client.ClassProfile:
		w.line(ctx, r).Next(opts...).PutProfile(r.Key, r.value)
	case r.Class == client.ClassText && len(c.edit.Insert) > maxLineText:
		_, err := w.session.Splice(ctx, r.Key, c.edit, opts...)
		w.setResult(r, err)
	case r.Class == client.ClassText:
		w.line(ctx, r).Next(opts...).Splice(r.Key, c.edit)
	case r.Class == client.ClassPrefs:
		w.writePrefs(ctx, r, c.patch, opts)
	default:
		for _, tag := range c.tags {
			w.line(ctx, r).Next(opts...).AddTag(r.Key, tag)
		}
	}
}

// writePrefs adds a patch to the batch or, if it is too large for a line, sends it in parts.
func (w *writer) writePrefs(ctx context.Context, r *record, patch object, opts []client.Option) {
	if len(patch) == 0 { // only removing the last field leaves empty prefs
		var b client.Batch
		b.Next(opts...).PatchPrefs(r.Key, map[string]any{"_": ""})
		b.PatchPrefs(r.Key, map[string]any{"_": nil})
		_, err := w.session.Atomic(ctx, &b)
		w.setResult(r, err)
		return
	}
	if n, size := firstPart(patch); n == len(patch) && size <= maxLineContent {
		w.line(ctx, r).Next(opts...).PatchPrefs(r.Key, patch.encode())
		w.bytes += size
		return
	}
	for len(patch) > 0 && r.err == nil {
		n, _ := firstPart(patch)
		w.setResult(r, w.session.PatchPrefs(ctx, r.Key, patch[:n].encode(), opts...))
		patch = patch[n:]
	}
}

// firstPart returns how many fields of patch go into its first write, and their size. It takes at least one.
func firstPart(patch object) (n, size int) {
	for ; n < min(len(patch), maxPatchFields); n++ {
		fieldBytes := quotedLength(patch[n].name) + len(patch[n].value) + len(":null,")
		if n > 0 && size+fieldBytes > maxLineContent {
			break
		}
		size += fieldBytes
	}
	return n, size
}

// line returns the batch, to which the caller must add one write for r.
func (w *writer) line(ctx context.Context, r *record) *client.Batch {
	if len(w.records) == maxBatchLines || w.bytes > maxBatchBytes {
		w.flush(ctx)
	}
	w.records = append(w.records, r)
	w.bytes += len(r.value) + len(r.text)
	return &w.batch
}

func (w *writer) flush(ctx context.Context) {
	if w.err == nil {
		var results []client.Result
		var opts []client.Option
		if !slices.ContainsFunc(w.records, func(r *record) bool { return r.Class == client.ClassText || r.Class == client.ClassStock }) {
			opts = append(opts, client.Repeatable())
		}
		results, w.err = w.session.Do(ctx, &w.batch, opts...)
		for i, result := range results {
			w.setResult(w.records[i], result.Err)
		}
	}
	w.batch, w.records, w.bytes = client.Batch{}, nil, 0
}

func (w *writer) setResult(r *record, err error) {
	if r.err = cmp.Or(r.err, err); err != nil && !concernsOnlyRow(err) {
		w.err = cmp.Or(w.err, err)
	}
	if r.outcome.Changed != nil && *r.outcome.Changed {
		r.difference = cmp.Or(r.difference, "the region has found a difference")
	}
}
