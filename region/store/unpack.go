package store

import (
	"context"
	"errors"
	"fmt"
)

// unpackNextRecords moves up to $2 records after the key $1 to prefs_field, and selects their number and the last key.
const unpackNextRecords = `with moved as (
		delete from prefs_packed p where key = any(array(select key from prefs_packed where key > $1 order by key limit $2)) returning key, p),
	inserted as (insert into prefs_field (key, field, value, stamp, origin, seq, ordinal) select key, f.* from moved, unpack_prefs(p) f)
	select count(*), coalesce(max(key), '') from moved`

const recordsPerUnpackingStep = 2000

// Unpack stores all prefs with one row for each field, so that release 0.4.0 can open the database. It calls progress
// after each transaction with numbers of records. After an interruption, both Unpack and a region can continue.
// It reports whether packing was enabled.
func (w *Session) Unpack(ctx context.Context, progress func(done, total int)) (wasPacked bool, err error) {
	if !w.store.packing.enabled.Load() {
		return false, nil
	}
	ctx, cancel := context.WithTimeout(ctx, wholeDatabaseTimeout)
	defer cancel()
	w.store.cache.Clear()
	var dependents string
	if err = w.conn.QueryRow(ctx, selectPrefsDependents).Scan(&dependents); err == nil && dependents == "" {
		err = w.unpackRecords(ctx, progress)
	}
	if err == nil {
		dependents, err = w.switchLayout(ctx, "lock prefs", "update schema_version set version = feature_version from storage_layout; update storage_layout set packed_up_to = null")
	}
	switch {
	case dependents != "":
		return true, fmt.Errorf("the view prefs must become a table: drop what depends on it, and create that again afterwards: %s", dependents)
	case IsLockTimeout(err):
		return true, errors.New("a dump or query has locked prefs: try again when it has ended")
	case err != nil:
		return true, fmt.Errorf("unpack prefs: %w", err)
	}
	w.store.packing.enabled.Store(false)
	return true, nil
}

func (w *Session) unpackRecords(ctx context.Context, progress func(done, total int)) error {
	var done, total int
	// If a region opens the database before all is unpacked, it packs from the first key again.
	err := w.conn.QueryRow(ctx, "update storage_layout set packed_up_to = '' returning (select count(*) from prefs_packed)").Scan(&total)
	for after, moved := "", 1; err == nil && moved > 0; done += moved {
		progress(done, total)
		err = w.conn.QueryRow(ctx, unpackNextRecords, after, recordsPerUnpackingStep).Scan(&moved, &after)
	}
	return err
}
