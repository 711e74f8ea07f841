package client

import (
	"context"
	"errors"

	"github.com/pangea-db/pangea/internal/request"
)

// Text is the content of a collaborative text record at one version.
type Text struct {
	Text    string
	Version string // pass it as Edit.Seen to edit this version
}

// Edit is a change to a text: it removes Delete characters at the offset At, and inserts Insert there. Offsets and
// lengths are in Unicode code points. They refer to the version of the text that the field Seen names, or to the
// current version if Seen is empty.
type Edit = request.Edit

// End is the value of Edit.At for the position after the last character.
const End = request.End

// Text reads a text. A text that was never written is empty.
func (s *Session) Text(ctx context.Context, key string) (Text, error) {
	a, err := s.do(ctx, request.Read("text", key))
	return Text{a.Text, a.Vector}, err
}

// Splice edits a text and returns the new version. Concurrent edits are preserved.
//
// ErrOutdated means that the region no longer has the version on which the edit is based. Nothing was written, unless
// the error also matches ErrUnknown. After ErrNotAcknowledged the result lacks the text, so read it separately.
//
// A large edit is sent in several parts. To retry such an edit with the option Once, pass the same Edit.Seen.
func (s *Session) Splice(ctx context.Context, key string, e Edit, opts ...Option) (Text, error) {
	size := len(request.Splice(key, e).Body)
	if size <= maxEditBytes {
		if now, err := s.splice(ctx, key, e, opts); size <= maxEditPartBytes || !errors.Is(err, errTooLarge) || errors.Is(err, ErrUnknown) {
			return now, err
		}
	}
	return s.spliceInParts(ctx, key, e, opts)
}

func (s *Session) splice(ctx context.Context, key string, e Edit, opts []Option) (Text, error) {
	a, err := s.do(ctx, request.Splice(key, e), opts...)
	if p := (*Problem)(nil); errors.As(err, &p) {
		return Text{p.Text, p.Vector}, err
	}
	return Text{a.Text, a.Vector}, err
}
