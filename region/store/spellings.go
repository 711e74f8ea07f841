package store

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/region"
)

// legacySpellings indexes the handles (unique names) that older builds stored without Unicode normalization
// (region.NormalizeHandleName). The index stays small, because new handles are always normalized.
type legacySpellings struct {
	loaded atomic.Bool
	mu     sync.RWMutex
	names  map[string][]string // sorted unnormalized names, by normalized name
}

func (s *legacySpellings) add(name string) {
	folded := region.NormalizeHandleName(name)
	if folded == name {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.names == nil {
		s.names = map[string][]string{}
	}
	if i, known := slices.BinarySearch(s.names[folded], name); !known {
		s.names[folded] = slices.Insert(slices.Clone(s.names[folded]), i, name)
	}
}

// Spellings takes a normalized handle (unique name), and returns the other spellings under which older builds have
// stored it. It does not query the database.
func (s *Store) Spellings(folded string) []string {
	s.spellings.mu.RLock()
	defer s.spellings.mu.RUnlock()
	return s.spellings.names[folded]
}

// loadSpellings builds the index of unnormalized handle names from all non-ASCII names. It runs once per process,
// because no other process writes the database meanwhile. It takes 250 ms for a million handles.
func (w *Session) loadSpellings(ctx context.Context) error {
	s := &w.store.spellings
	if s.loaded.Load() {
		return nil
	}
	rows, _ := w.conn.Query(ctx, `select name from handle where name ~ '[^\x01-\x7f]'`) // CollectRows below returns the query's error.
	names, err := pgx.CollectRows(rows, pgx.RowTo[string])
	for _, name := range names {
		s.add(name)
	}
	s.loaded.Store(err == nil)
	return wrapUnavailable("read names of handles", err)
}
