package store

import (
	"context"
	"errors"

	"github.com/jackc/pgx/v5"
)

// Note is a value that a process leaves to the region's next process. It is not replicated.
type Note struct {
	Value     string
	ChangedAt int64 // in nanoseconds since 1970, or 0 if there is no note
}

// MergeNote stores ours unless the stored note of that name is at least as new. It returns the newer of the two.
func (s *Store) MergeNote(ctx context.Context, name string, ours Note) (Note, error) {
	var stored Note
	err := s.pool.QueryRow(ctx, "select value, changed from region_note where name = $1", name).Scan(&stored.Value, &stored.ChangedAt)
	if err != nil && !errors.Is(err, pgx.ErrNoRows) {
		return ours, wrapUnavailable("read the note "+name, err)
	}
	if stored.ChangedAt >= ours.ChangedAt {
		return stored, nil
	}
	_, err = s.pool.Exec(ctx, `insert into region_note values ($1, $2, $3)
		on conflict (name) do update set value = $2, changed = $3 where region_note.changed < $3`, name, ours.Value, ours.ChangedAt)
	return ours, wrapUnavailable("save the note "+name, err)
}
