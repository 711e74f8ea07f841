package client

import (
	"context"
	"fmt"
	"time"

	"github.com/pangea-db/pangea/internal/request"
)

// Delete deletes a record, and succeeds also if there is none. Of a counter or tags, what others write at the same time stays.
// Of a profile, prefs or a text it is lost. Handles have Release.
func (s *Session) Delete(ctx context.Context, class Class, key string, changes ...Option) error {
	if err := checkRecordClass(class); err != nil {
		return fmt.Errorf("client: %w", err)
	}
	return s.write(ctx, request.Delete(string(class), key), changes...)
}

// Delete deletes a record.
func (b *Batch) Delete(class Class, key string) {
	b.check(checkRecordClass(class))
	b.write(line{Op: string(class) + deleteOp, Key: key})
}

const deleteOp = ".delete"

// Expires returns when a record ends: the zero time if it never does. An absent profile or prefs is ErrNotFound.
// Read returns the time together with the content.
func (s *Session) Expires(ctx context.Context, class Class, key string) (time.Time, error) {
	if err := checkRecordClass(class); err != nil {
		return time.Time{}, fmt.Errorf("client: %w", err)
	}
	a, err := s.do(ctx, request.Read(string(class), key))
	return a.Expires, err
}
