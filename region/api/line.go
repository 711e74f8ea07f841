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
func (b *batchRequest) parseLine(raw []byte) (l batchLine) {
	if b.compactBody, l.err = compactJSONLine(b.compactBody[:0], raw); l.err != nil {
		return l
	}
	in, err := parseBatchLineFields(b.compactBody)
	if err == nil && in[batchFieldID] != nil {
		l.id, err = parseName("id", in[batchFieldID])
	}
	if maxBytes := bodyLimit(string(in[batchFieldOp]) == `"text.splice"`); err == nil && len(raw) > maxBytes {
		err = problemTooLarge.withDetail("Send at most %d bytes in such a line.", maxBytes)
	}
	if err == nil {
		expires, match := in.take(batchFieldExpires), in.take(batchFieldIfMatch)
		if l.write, err = writeFromBatchLine(in); err == nil {
			err = b.parseLineExpiresAndIfMatch(&l.write, expires, match)
		}
	}
	switch l.err = err; {
	case b.atomic: // An atomic batch checks data residency and idempotency once, not per line.
	case l.write.Op == region.ClaimHandle || l.write.Op == region.ReleaseHandle:
		l.err = problemUnprocessable.withDetail("Send a batch with handles as POST /batch?atomic=true.")
	case err == nil && b.options.mustExist && !l.write.MustExist:
		l.err = problemMalformed.withDetail(`Leave out If-Match, which does not apply to stock, and send "if_match" in the lines that need it.`)
	case err == nil:
		l.write.Idempotency, l.err = b.lineIdempotency(l.id, raw, &l.write), b.api.checkKeyResidency(l.write.Key)
	}
	return l
}

// compactJSONLine validates one NDJSON line, and appends it to dst without white space.
func compactJSONLine(dst, raw []byte) ([]byte, error) {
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
	in, err := parseBatchLineFields(doc)
	if err != nil {
		return "", false
	}
	return unquoteName(in[batchFieldKey])
}

// lineIdempotency derives the idempotency key of one batch line from the batch's key and the line's ID. The ID defaults
// to the line's index. The result is zero if the batch has no key.
func (b *batchRequest) lineIdempotency(id string, raw []byte, w *region.Write) region.Idempotency {
	if b.options.idempotency.Key == "" {
		return region.Idempotency{}
	}
	if id == "" {
		id = strconv.Itoa(b.parsedLineCount)
	}
	return region.Idempotency{Key: b.options.idempotency.Key + "/" + id, Hash: region.Checksum{}.Next(raw), Flags: region.RequestFlagsOf(w.Expires, w.MustExist)}
}

// writeFromBatchLine builds a write from the JSON members of a batch line.
func writeFromBatchLine(in rawJSONFields) (region.Write, error) {
	key, op := in[batchFieldKey], in[batchFieldOp]
	w, err := parseBatchOp(op, &in)
	if w.Op == 0 {
		return w, err
	}
	if slices.ContainsFunc(in[batchFieldOp+1:], func(raw []byte) bool { return raw != nil }) {
		return w, problemUnprocessable.withDetail("Leave out the members that %s has no use for.", op)
	}
	w.Key, _ = unquoteName(key)
	if w.Class() == region.Handle { // Check the normalized name too, because normalization may make it too long.
		err = cmp.Or(checkKey(region.NormalizeHandleName(w.Key)), err)
	}
	return w, cmp.Or(checkKey(w.Key), err)
}
