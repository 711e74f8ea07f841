package store

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/region"
)

// unnormalizedNameIndex indexes the unique names that older builds stored without Unicode normalization. It stays
// small, because new names are always normalized.
type unnormalizedNameIndex struct {
	loaded           atomic.Bool
	mu               sync.RWMutex
	byNormalizedName map[string][]string // sorted unnormalized names, by normalized name
}

func (s *unnormalizedNameIndex) add(name string) {
	folded := region.NormalizeHandleName(name)
	if folded == name {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.byNormalizedName == nil {
		s.byNormalizedName = map[string][]string{}
	}
	if i, known := slices.BinarySearch(s.byNormalizedName[folded], name); !known {
		s.byNormalizedName[folded] = slices.Insert(slices.Clone(s.byNormalizedName[folded]), i, name)
	}
}

// UnnormalizedHandleNames takes a normalized handle (unique name), and returns the other spellings under which older builds have
// stored it. It does not query the database.
func (s *Store) UnnormalizedHandleNames(normalized string) []string {
	s.unnormalizedHandles.mu.RLock()
	defer s.unnormalizedHandles.mu.RUnlock()
	return s.unnormalizedHandles.byNormalizedName[normalized]
}

// loadUnnormalizedHandles builds the index of unnormalized handle names from all non-ASCII names. It runs once per process,
// because no other process writes the database meanwhile. It takes 250 ms for a million handles.
func (w *Session) loadUnnormalizedHandles(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, wholeDatabaseTimeout)
	defer cancel()
	s := &w.store.unnormalizedHandles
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
