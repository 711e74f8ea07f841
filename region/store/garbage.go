package store

import (
	"context"
	"fmt"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// sampledPages is the number of a table's pages from which garbage is estimated. For a smaller table the count is exact.
const sampledPages = 500

// sampleNoiseRows is the number of collectable rows in a sample that may be there by chance. They fill a page or two.
const sampleNoiseRows = 100

// GarbageKind selects what EstimateGarbage counts.
type GarbageKind int

// These are the kinds of garbage that can accumulate as fast as clients write.
const (
	ExpiredHere      GarbageKind = iota // expired records whose expiry this region has set
	ExpiredElsewhere                    // expired records whose expiry another region has set
	ExpiredPinned                       // expired records that are pinned
	HiddenRecords                       // deleted records that still have rows
	RecordTombstones
	RemovedFields
)

// GarbageQuery describes one kind of garbage, and the part of it that can be collected.
type GarbageQuery struct {
	Kind   GarbageKind
	Pins   region.Pins
	Now    time.Time
	Cutoff time.Time   // Later expiries and tombstones cannot be collected.
	Stable crdt.Vector // Nor can those that it does not cover.
}

// EstimateGarbage estimates the number of items of a kind of garbage, and how many of them can be collected. It reads the
// same sample of pages each time, so that successive estimates show a trend.
func (s *Store) EstimateGarbage(ctx context.Context, q GarbageQuery) (all, collectable int, err error) {
	const (
		expired = whereIsExpiryRow + " and value <= now and "
		pinned  = "exists (select from unnest(pin_lengths) n where pins ? left(key, n))"
		stable  = "seq <= (stable ->> origin)::bigint and "
		due     = stable + "value <= cutoff"
		old     = stable + "stamp <= cutoff_stamp"
	)
	kind := [...]garbageRows{
		ExpiredHere:      {"life", expired + "split_part(origin, '.', 1) = here and not " + pinned, due},
		ExpiredElsewhere: {"life", expired + "split_part(origin, '.', 1) <> here and not " + pinned, due},
		ExpiredPinned:    {"life", expired + pinned, due},
		HiddenRecords:    {"life", whereSoftDeleteMarker, "true"},
		RecordTombstones: {"life", whereTombstone + " and not " + whereSoftDeleteMarker, old},
		RemovedFields:    {s.baseTable("prefs_field"), "removed", old},
	}[q.Kind]
	all, collectable, err = s.sampleGarbage(ctx, q, kind, "")
	if q.Kind != RemovedFields || err != nil {
		return all, collectable, err
	}
	packed := garbageRows{"prefs_packed", "tombstones > 0", "is_due"}
	more, moreCollectable, err := s.sampleGarbage(ctx, q, packed, ", lateral (select "+old+" as is_due from unpack_prefs(prefs_packed) where value is null) removed")
	return all + more, collectable + moreCollectable, err
}

// garbageRows holds the SQL that selects one kind of garbage.
type garbageRows struct{ table, isGarbage, isCollectable string }

func (s *Store) sampleGarbage(ctx context.Context, q GarbageQuery, kind garbageRows, join string) (all, collectable int, err error) {
	err = s.pool.QueryRow(ctx, fmt.Sprintf(`with asked as materialized (
			select $1::text as here, $2::text as now, $3::text as cutoff, $4::bigint as cutoff_stamp, $5::jsonb as stable, $6::jsonb as pins,
				array(select distinct length(prefix) from jsonb_object_keys($6) prefix) as pin_lengths,
				greatest(1, pg_relation_size('%[1]s') / current_setting('block_size')::float8 / %[4]d) as scale)
		select (found * scale)::bigint, greatest(0, due * scale - %[5]d * (scale - 1))::bigint from asked, lateral (
			select count(*) as found, count(*) filter (where %[3]s) as due from %[1]s tablesample system (100 / scale) repeatable (0) %[6]s where %[2]s) sample`,
		kind.table, kind.isGarbage, kind.isCollectable, sampledPages, sampleNoiseRows, join),
		s.cfg.Region, string(region.ExpiryAt(q.Now)), string(region.ExpiryAt(q.Cutoff)), int64(crdt.StampAt(q.Cutoff)), q.Stable, q.Pins).Scan(&all, &collectable)
	return all, collectable, wrapUnavailable("estimate garbage", err)
}
