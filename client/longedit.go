package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"unicode/utf8"

	"github.com/pangea-db/pangea/internal/request"
)

const (
	maxEditBytes     = 256 << 10 // the size limit of an edit request
	maxEditPartBytes = 64 << 10  // the size limit of each part of a split edit; older servers accept no more
	maxTextChars     = 1_000_000 // the length limit of a text, in characters
	errTooLarge      = request.Reason("too-large")
)

// spliceInParts sends an edit that is too large for one request in several parts. The end of the inserted text is sent
// first, so that each part is inserted in front of the previous one. Once a part has been written, the failure of a
// later part is ErrUnknown.
func (s *Session) spliceInParts(ctx context.Context, key string, e Edit, opts []Option) (edited Text, err error) {
	read, err := s.Text(ctx, key)
	if err != nil {
		return read, err
	}
	if utf8.RuneCountInString(read.Text)+utf8.RuneCountInString(e.Insert)-e.Delete > maxTextChars {
		return Text{}, &Problem{Status: 413, Type: "/problems/too-large", Title: "The text is too large", Detail: fmt.Sprintf("A text has at most %d characters.", maxTextChars)}
	}
	e.Seen = cmp.Or(e.Seen, read.Version)
	var late error
	for i, part := range splitEdit(key, e) {
		edited, err = s.splice(ctx, key, part, append(opts[:len(opts):len(opts)], forEditPart(i)))
		switch {
		case errors.Is(err, ErrNotAcknowledged): // this part of the edit was committed, so continue
			late = err
		case err != nil && i > 0:
			return edited, &unknownOutcomeError{fmt.Errorf("a part of the edit is missing: %w", err)}
		case err != nil:
			return edited, err
		}
	}
	return edited, late
}

// forEditPart returns an option that appends the part number i to the idempotency key, if the edit has one.
func forEditPart(i int) Option {
	return func(o *options) {
		if i > 0 {
			o.ifNoneMatch = "" // the first part has created the record
		}
		if o.idempotencyKey != "" {
			o.idempotencyKey = fmt.Sprintf("%s/%d", o.idempotencyKey, i)
		}
	}
}

// splitEdit splits a text edit into parts that each fit in a request, and returns them in the order in which they must
// be sent.
func splitEdit(key string, e Edit) []Edit {
	middle := len(e.Insert) / 2
	for middle > 0 && !utf8.RuneStart(e.Insert[middle]) {
		middle--
	}
	if middle == 0 || len(request.Splice(key, e).Body) <= maxEditPartBytes {
		return []Edit{e}
	}
	first, second := e, e
	first.Insert, first.Delete, second.Insert = e.Insert[:middle], 0, e.Insert[middle:]
	return append(splitEdit(key, second), splitEdit(key, first)...)
}
