package alone

import (
	"context"
	"fmt"
	"slices"

	"github.com/pangea-db/pangea/lab/experiment"
)

// A WAL segment holds about writesPerWALSegment writes. The setting max_wal_size limits Postgres to about maxWALSegments
// segments.
const writesPerWALSegment, maxWALSegments = 2500, 480

// preallocateWAL creates WAL segments before the measurement. A new database would otherwise create them during
// commits, which would then take 3 to 5 ms longer.
func preallocateWAL(ctx context.Context, w *experiment.World, steps []*loadStep) error {
	db, err := w.Databases.OpenDatabase(regionUnderTest(w.Topology).Name)
	if err != nil {
		return err
	}
	defer db.Close()
	writes := 0.0
	for _, s := range steps {
		writes += s.WritesPerSecond * s.Duration.Seconds()
	}
	segments := min(maxWALSegments, 1+int(writes/writesPerWALSegment))
	w.Logf("preparing %d segments of WAL", segments)
	for _, statement := range slices.Concat(
		[]string{"alter system set min_wal_size = '2GB'", "select pg_reload_conf()"},
		slices.Repeat([]string{"select pg_logical_emit_message(false, '', ''), pg_switch_wal()"}, segments),
		[]string{"checkpoint"},
	) {
		if _, err := db.ExecContext(ctx, statement); err != nil {
			return fmt.Errorf("prepare the WAL: %w", err)
		}
	}
	return nil
}
