package api

import (
	"bytes"
	"cmp"
	"slices"
	"strconv"

	"github.com/pangea-db/pangea/region"
)

// batchLine is one line of a batch: the parsed write, and its result or error.
type line struct {
	id  string // client's ID for the line, or ""
	w   region.Write
	err error
	res region.Result
}

// parseLine parses and validates one line of the batch.
func (b *batch) parse(raw []byte) (l line) {
	if b.doc, l.err = lineDocument(b.doc[:0], raw); l.err != nil {
		return l
	}
	in, err := readLine(b.doc)
	if err == nil && in[lineID] != nil {
		l.id, err = named("id", in[lineID])
	}
	if most := limit(string(in[lineOp]) == `"text.splice"`); err == nil && len(raw) > most {
		err = tooLarge.because("Send at most %d bytes in such a line.", most)
	}
	if err == nil {
		expires, match := in.take(lineExpires), in.take(lineIfMatch)
		if l.w, err = lineWrite(in); err == nil {
			err = b.lineLife(&l.w, expires, match)
		}
	}
	switch l.err = err; {
	case b.atomic: // Pins and idempotency are handled for the batch as a whole.
	case l.w.Op == region.ClaimHandle || l.w.Op == region.ReleaseHandle:
		l.err = impossible.because("Send a batch with handles as POST /batch?atomic=true.")
	case err == nil && b.cond.mustExist && !l.w.MustExist:
		l.err = malformed.because(`Leave out If-Match, which does not apply to stock, and send "if_match" in the lines that need it.`)
	case err == nil:
		l.w.Idempotency, l.err = b.once(l.id, raw, &l.w), b.api.stays(l.w.Key)
	}
	return l
}

// compactLine is like compactJSON for one NDJSON line. Its error has a hint if the line breaks seem to have been
// stripped.
func lineDocument(dst, raw []byte) ([]byte, error) {
	dst, err := document(dst, raw)
	if err != nil && bytes.Contains(raw, []byte("}{")) {
		err = malformed.because("Send one JSON object a line. curl -d removes the line ends: use --data-binary.")
	}
	return dst, err
}

// BatchLineKey returns the key of a batch line. ok is false if the line is malformed or has no valid key.
func KeyIn(text []byte) (key string, ok bool) {
	doc, err := document(nil, text)
	if err != nil {
		return "", false
	}
	in, err := readLine(doc)
	if err != nil {
		return "", false
	}
	return nameIn(in[lineKey])
}

// lineIdempotency derives a line's idempotency key from the batch's key and the line's ID or, without an ID, its index.
// It returns the zero value if the batch has no idempotency key.
func (b *batch) once(id string, raw []byte, w *region.Write) region.Idempotency {
	if b.cond.once.Key == "" {
		return region.Idempotency{}
	}
	if id == "" {
		id = strconv.Itoa(b.taken)
	}
	return region.Idempotency{Key: b.cond.once.Key + "/" + id, Hash: region.Checksum{}.Next(raw), Flags: region.RequestFlagsOf(w.Expires, w.MustExist)}
}

// lineWrite builds a write from the JSON members of a batch line.
func lineWrite(in values) (region.Write, error) {
	key, op := in[lineKey], in[lineOp]
	w, err := opWrite(op, &in)
	if w.Op == 0 {
		return w, err
	}
	if slices.ContainsFunc(in[lineOp+1:], func(raw []byte) bool { return raw != nil }) {
		return w, impossible.because("Leave out the members that %s has no use for.", op)
	}
	w.Key, _ = nameIn(key)
	if w.Class() == region.Handle { // Unicode normalization (NFC) may make the name longer.
		err = cmp.Or(checkKey(region.Fold(w.Key)), err)
	}
	return w, cmp.Or(checkKey(w.Key), err)
}
