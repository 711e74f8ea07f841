package client

import (
	"context"
	"errors"

	"github.com/pangea-db/pangea/internal/request"
)

// Text is a version of a text.
type Text struct {
	Text    string
	Version string // for Edit.Seen
}

// Edit is a change of a text: remove Delete letters at a place, and insert others there. Both numbers count code points,
// such as a []rune has, of the version Seen; if that is empty, of the present one.
type Edit = request.Edit

// End is the place behind the last letter of a text.
const End = request.End

// Text reads a text: an empty one if nobody has written it yet.
func (s *Session) Text(ctx context.Context, key string) (Text, error) {
	a, err := s.do(ctx, request.Read("text", key))
	return Text{a.Text, a.Vector}, err
}

// Splice edits a text, and returns it as it is now. What others have written meanwhile stays. With ErrOutdated nothing was
// written, unless the error is also ErrUnknown: others have changed the text, and the region no longer has the version that the
// edit is for. A long edit is made in several parts: to repeat one by its name, give it the same Seen.
// With ErrNotAcknowledged the result lacks the text: read it.
func (s *Session) Splice(ctx context.Context, key string, e Edit, changes ...Option) (Text, error) {
	size := len(request.Splice(key, e).Body)
	if size <= maxEdit {
		if now, err := s.splice(ctx, key, e, changes); size <= maxPart || !errors.Is(err, tooLarge) || errors.Is(err, ErrUnknown) {
			return now, err
		}
	}
	return s.spliceInParts(ctx, key, e, changes)
}

func (s *Session) splice(ctx context.Context, key string, e Edit, changes []Option) (Text, error) {
	a, err := s.do(ctx, request.Splice(key, e), changes...)
	if p := (*Problem)(nil); errors.As(err, &p) {
		return Text{p.Text, p.Vector}, err
	}
	return Text{a.Text, a.Vector}, err
}
