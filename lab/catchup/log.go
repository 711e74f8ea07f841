package catchup

import (
	"context"
	"database/sql"
	"fmt"

	"github.com/pangea-db/pangea/lab/experiment"
)

// logMonitor reads from each region's database how far the log of origin has been applied.
type logMonitor struct {
	origin    string
	databases map[string]*sql.DB
}

// logPosition is how far a log has been applied.
type logPosition struct{ entries, events uint64 }

func openLogMonitor(w *experiment.World, origin string) (*logMonitor, error) {
	l := &logMonitor{origin: origin, databases: map[string]*sql.DB{}}
	for _, region := range w.Topology.RegionNames() {
		db, err := w.Databases.OpenDatabase(region)
		if err != nil {
			l.close()
			return nil, err
		}
		l.databases[region] = db
	}
	return l, nil
}

func (l *logMonitor) close() {
	for _, db := range l.databases {
		_ = db.Close() // ignore the error: the connection was used only for reads
	}
}

// appliedPositionIn returns how much of the monitored log region has applied, summed over all epochs of the log.
func (l *logMonitor) appliedPositionIn(ctx context.Context, region string) (r logPosition, err error) {
	const reached = `SELECT coalesce(sum(applied), 0), coalesce(sum(writes), 0) FROM vector WHERE split_part(origin, '.', 1) = $1`
	if err := l.databases[region].QueryRowContext(ctx, reached, l.origin).Scan(&r.entries, &r.events); err != nil {
		return logPosition{}, fmt.Errorf("read how far the log of %s is in %s: %w", l.origin, region, err)
	}
	return r, nil
}
