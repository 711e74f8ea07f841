package client

import (
	"context"
	"fmt"
	"time"

	"github.com/pangea-db/pangea/internal/request"
)

// Delete deletes a record, and also succeeds if the record does not exist. In the classes counter and tags, a
// concurrent write survives the deletion. In the classes profile, prefs and text, the deletion wins. To free a handle
// (a unique name), use Release.
func (s *Session) Delete(ctx context.Context, class Class, key string, opts ...Option) error {
	if err := checkDeletableClass(class); err != nil {
		return fmt.Errorf("client: %w", err)
	}
	return s.write(ctx, request.Delete(string(class), key), opts...)
}

// Delete deletes a record.
func (b *Batch) Delete(class Class, key string) {
	b.recordError(checkDeletableClass(class))
	b.appendLine(batchLine{Op: string(class) + deleteOpSuffix, Key: key})
}

const deleteOpSuffix, expireOpSuffix = ".delete", ".expire"

// Expire changes only the expiry of a record, to the given TTL, Until or Forever. It writes no value, and so conflicts
// with no other write. If the record is absent, the error is ErrNotFound.
func (s *Session) Expire(ctx context.Context, class Class, key string, expiry Option, opts ...Option) error {
	if err := checkDeletableClass(class); err != nil {
		return fmt.Errorf("client: %w", err)
	}
	return s.write(ctx, request.Expire(string(class), key), append([]Option{expiry}, opts...)...)
}

// Expire changes only the expiry of a record.
func (b *Batch) Expire(class Class, key string, expiry Option) {
	b.recordError(checkDeletableClass(class))
	b.Next(expiry).appendLine(batchLine{Op: string(class) + expireOpSuffix, Key: key})
}

// Expires returns the expiry of a record, or the zero time if it has none. If a record of class profile or prefs does
// not exist, the error is ErrNotFound. Use Read to get the expiry together with the content.
func (s *Session) Expires(ctx context.Context, class Class, key string) (time.Time, error) {
	if err := checkDeletableClass(class); err != nil {
		return time.Time{}, fmt.Errorf("client: %w", err)
	}
	a, err := s.do(ctx, request.Read(string(class), key))
	return a.Expires, err
}
