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

func (l *batchLine) isHandle() bool {
	return l.write.Op == region.ClaimHandle || l.write.Op == region.ReleaseHandle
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
	if maxBytes := BodyLimit(string(in[batchFieldOp]) == `"text.splice"`); err == nil && len(raw) > maxBytes {
		err = problemTooLarge.withDetail("Send at most %d bytes in such a line.", maxBytes)
	}
	if err == nil {
		expires, ifMatch, ifNoneMatch := in.take(batchFieldExpires), in.take(batchFieldIfMatch), in.take(batchFieldIfNoneMatch)
		if l.write, err = writeFromBatchLine(in); err == nil {
			err = b.parseLineOptions(&l.write, expires, ifMatch, ifNoneMatch)
		}
	}
	switch l.err = err; {
	case b.atomic && l.write.Op.SetsValue():
		l.err = problemUnprocessable.withDetail("Send counter.set and stock.set in a batch that is not atomic.")
	case b.atomic: // An atomic batch checks data residency and idempotency once, not per line.
	case err == nil && b.options.condition.isSet() && !l.write.Class().Deletable():
		l.err = problemMalformed.withDetail(`Leave out If-Match and If-None-Match, which do not apply to handles and stock, and send "if_match" or "if_none_match" in the lines that need them.`)
	case err == nil:
		l.write.Idempotency, l.err = b.lineIdempotency(l.id, raw, &l.write), b.api.checkRecordResidency(region.Ref{Class: l.write.Class(), Key: l.write.Key})
	}
	return l
}

// parseLineOptions sets the expiry and the condition of the write w from the JSON members of its line. The request's
// headers supply the defaults.
func (b *batchRequest) parseLineOptions(w *region.Write, expires, ifMatch, ifNoneMatch []byte) (err error) {
	var own recordOptions
	if isPresentAndNotNull(expires) {
		own.expiry, err = parseExpiryMember(expires)
	}
	if isPresentAndNotNull(ifMatch) {
		err = cmp.Or(err, own.condition.parse(unquote(ifMatch), false))
	}
	if isPresentAndNotNull(ifNoneMatch) {
		err = cmp.Or(err, own.condition.parse(unquote(ifNoneMatch), true))
	}
	if !w.Class().Deletable() {
		if own.hasExpiryOrCondition() {
			return problemMalformed.withDetail(`Leave out "expires", "if_match" and "if_none_match": a handle is held until its claimant releases it, and a stock does not expire.`)
		}
		return err
	}
	if w.Op != region.DeleteRecord {
		own.expiry = cmp.Or(own.expiry, b.options.expiry)
	}
	if !own.condition.isSet() {
		own.condition = b.options.condition
	}
	return cmp.Or(err, own.applyTo(w))
}

// compactJSONLine validates one NDJSON line, and appends it to dst without white space.
func compactJSONLine(dst, raw []byte) ([]byte, error) {
	dst, err := compactNestedJSON(dst, raw, 1) // A value may be as deep in a line as in a body.
	if err != nil && bytes.Contains(raw, []byte("}{")) {
		err = problemMalformed.withDetail("Send one JSON object a line. curl -d removes the line ends: use --data-binary.")
	}
	return dst, err
}

// BatchLineKey returns the key of a batch line. ok is false if the line is malformed or has no valid key.
func BatchLineKey(text []byte) (key string, ok bool) {
	doc, err := compactJSONLine(nil, text)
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
	return region.Idempotency{Key: b.options.idempotency.Key + "/" + id, Hash: region.Checksum{}.Next(raw), Flags: w.RequestFlags()}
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

// appendResult appends the result of the batch line l to the response. The version vector in that result includes the
// writes of all earlier lines too.
func (b *batchRequest) appendResult(l *batchLine) {
	out := append(b.responseBody, '{')
	if l.err != nil {
		out = b.appendProblem(out, b.asProblem(l.err))
	} else {
		out = strconv.AppendInt(append(out, `"status":`...), int64(successStatus(l.result.Outcome)), 10)
	}
	if l.id != "" {
		out = appendJSONString(append(out, `,"id":`...), l.id)
	}
	if l.err == nil {
		out = b.appendWriteResult(out, l)
		if l.result.Replayed {
			out = append(out, `,"replayed":true`...)
		}
	}
	if shown := b.responseVector.vector; !shown.Covers(l.result.Vector) {
		shown = shown.Clone()
		shown.Join(l.result.Vector)
		b.setResponseVector(shown)
	}
	if l.err == nil || b.responseVector.headerValue != "" {
		out = b.appendVersionVector(out)
	}
	b.responseBody = append(out, '}', '\n')
}

// appendWriteResult appends the JSON members that are specific to the operation of a successful line.
func (b *batchRequest) appendWriteResult(out []byte, l *batchLine) []byte {
	if l.write.Op.Class() == region.Tags || l.write.Op.SetsValue() {
		out = strconv.AppendBool(append(out, `,"changed":`...), l.result.Changed)
	}
	switch class := l.write.Op.Class(); {
	case class == region.Counter:
		return appendCounterValue(append(out, `,"value":`...), l.result.Value)
	case class == region.Stock:
		return appendStockLevel(out, region.ParseStockLevel(l.result.Value))
	case class == region.Handle && !b.atomic:
		return b.appendHandle(append(out, ','), l.write.Key, l.result.Value)
	}
	return appendETag(out, l.result.ETag)
}
