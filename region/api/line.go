package api

import (
	"bytes"
	"cmp"
	"slices"
	"strconv"

	"github.com/pangea-db/pangea/region"
)

// batchLine is one line of a batch: the parsed write, and its result or error.
type batchLine struct {
	id     string // client's ID for the line, or ""
	write  region.Write
	err    error
	result region.Result
}

// parseLine parses and validates one line of the batch.
func (b *batch) parseLine(raw []byte) (l batchLine) {
	if b.compactBody, l.err = compactLine(b.compactBody[:0], raw); l.err != nil {
		return l
	}
	in, err := parseLineMembers(b.compactBody)
	if err == nil && in[lineID] != nil {
		l.id, err = parseName("id", in[lineID])
	}
	if maxBytes := bodyLimit(string(in[lineOp]) == `"text.splice"`); err == nil && len(raw) > maxBytes {
		err = problemTooLarge.withDetail("Send at most %d bytes in such a line.", maxBytes)
	}
	if err == nil {
		expires, match := in.take(lineExpires), in.take(lineIfMatch)
		if l.write, err = lineWrite(in); err == nil {
			err = b.parseLineLifecycle(&l.write, expires, match)
		}
	}
	switch l.err = err; {
	case b.atomic: // An atomic batch checks data residency and idempotency once, not per line.
	case l.write.Op == region.ClaimHandle || l.write.Op == region.ReleaseHandle:
		l.err = problemInvalid.withDetail("Send a batch with handles as POST /batch?atomic=true.")
	case err == nil && b.options.mustExist && !l.write.MustExist:
		l.err = problemMalformed.withDetail(`Leave out If-Match, which does not apply to stock, and send "if_match" in the lines that need it.`)
	case err == nil:
		l.write.Idempotency, l.err = b.lineIdempotency(l.id, raw, &l.write), b.api.checkPin(l.write.Key)
	}
	return l
}

// compactLine is like compactJSON for one NDJSON line. Its error has a hint if the line breaks seem to have been
// stripped.
func compactLine(dst, raw []byte) ([]byte, error) {
	dst, err := compactJSON(dst, raw)
	if err != nil && bytes.Contains(raw, []byte("}{")) {
		err = problemMalformed.withDetail("Send one JSON object a line. curl -d removes the line ends: use --data-binary.")
	}
	return dst, err
}

// BatchLineKey returns the key of a batch line. ok is false if the line is malformed or has no valid key.
func BatchLineKey(text []byte) (key string, ok bool) {
	doc, err := compactJSON(nil, text)
	if err != nil {
		return "", false
	}
	in, err := parseLineMembers(doc)
	if err != nil {
		return "", false
	}
	return unquoteName(in[lineKey])
}

// lineIdempotency derives a line's idempotency key from the batch's key and the line's ID or, without an ID, its index.
// It returns the zero value if the batch has no idempotency key.
func (b *batch) lineIdempotency(id string, raw []byte, w *region.Write) region.Idempotency {
	if b.options.idempotency.Key == "" {
		return region.Idempotency{}
	}
	if id == "" {
		id = strconv.Itoa(b.parsed)
	}
	return region.Idempotency{Key: b.options.idempotency.Key + "/" + id, Hash: region.Checksum{}.Next(raw), Flags: region.RequestFlagsOf(w.Expires, w.MustExist)}
}

// lineWrite builds a write from the JSON members of a batch line.
func lineWrite(in memberValues) (region.Write, error) {
	key, op := in[lineKey], in[lineOp]
	w, err := parseOp(op, &in)
	if w.Op == 0 {
		return w, err
	}
	if slices.ContainsFunc(in[lineOp+1:], func(raw []byte) bool { return raw != nil }) {
		return w, problemInvalid.withDetail("Leave out the members that %s has no use for.", op)
	}
	w.Key, _ = unquoteName(key)
	if w.Class() == region.Handle { // Unicode normalization (NFC) may make the name longer.
		err = cmp.Or(checkKey(region.NormalizeHandleName(w.Key)), err)
	}
	return w, cmp.Or(checkKey(w.Key), err)
}
