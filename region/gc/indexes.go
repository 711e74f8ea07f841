package gc

import (
	"context"
	"slices"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/index"
	"github.com/pangea-db/pangea/region/state"
	"github.com/pangea-db/pangea/region/store"
)

const (
	rowsPerCountStep = 2000
	// maxBytesPerBuildStep bounds the values that the writer reads and parses in one step of a build.
	maxBytesPerBuildStep = 256 << 10
)

// IndexStore holds the secondary indexes. Its methods are documented in package store.
type IndexStore interface {
	Indexes() index.Catalog
	IndexSourceRows(ctx context.Context, d index.Definition, after index.SourceRow, limit int) ([]index.SourceRow, error)
	LastIndexSourceKey(ctx context.Context, d index.Definition) (string, error)
	SampleOfEmptyIndex(ctx context.Context, scan index.Scan) (region.Item, error)
}

// IndexJobs returns the jobs that create, build and drop indexes until the database has those that wanted returns,
// that park expired entries, and that find empty indexes. They are meant for one call of Run, and query nothing in an
// idle region.
func (c *Collector) IndexJobs(db IndexStore, wanted func() []index.Definition) []Job {
	newJob := func() *indexJob {
		return &indexJob{txRunner: c.newTxRunner(), db: db, wanted: wanted, lastKeys: map[int64]string{}}
	}
	parking := &parkingJob{indexJob: &indexJob{txRunner: c.newTxRunner(), db: db}}
	return []Job{
		{Name: "index_builds", Interval: time.Second, Step: newJob().build},
		{Name: "obsolete_indexes", Interval: time.Second, Step: newJob().drop},
		{Name: "expired_entries", Interval: time.Second, Step: parking.step},
		{Name: "empty_indexes", Interval: 2 * time.Second, Step: (&emptyIndexJob{indexJob: newJob(), checkedCommits: -1}).step},
	}
}

type indexJob struct {
	txRunner
	db       IndexStore
	wanted   func() []index.Definition
	count    index.Stored     // the index whose rows are being counted, with the progress of that count
	lastKeys map[int64]string // the key at which each build ends, by the index's ID
}

// build does one step for the incomplete index that has scanned the fewest rows, so that a small index does not wait for
// the build of a large one.
func (j *indexJob) build(ctx context.Context) (_ Progress, err error) {
	var next *index.Stored
	for _, d := range j.wanted() {
		if ix := j.db.Indexes().Find(d); !ix.Build.Done && (next == nil || ix.Build.Rows < next.Build.Rows) {
			next = &ix
		}
	}
	switch {
	case next == nil:
		clear(j.lastKeys)
		return Progress{}, nil
	case next.ID == 0:
		j.Logger.Info("building an index", "index", next.Name)
		err = j.commit(ctx, index.Change{Stored: *next}, nil)
	case next.Build.Rows > 0 && next.Build.TotalRows == 0: // The first step has not sufficed.
		err = j.countRows(ctx, *next)
	default:
		err = j.addEntries(ctx, *next)
	}
	return j.progressWithMoreSteps(Progress{}, max(0, next.Build.TotalRows-next.Build.Rows)), err
}

// sourceRows returns the next page of the rows that the build of ix must read. The build ends at the last key that
// existed at its first step. Later rows have entries already, and may arrive faster than the build could read them.
func (j *indexJob) sourceRows(ctx context.Context, ix index.Stored, after index.SourceRow, limit int) (page []index.SourceRow, err error) {
	last, known := j.lastKeys[ix.ID]
	if !known {
		if last, err = j.db.LastIndexSourceKey(ctx, ix.Definition); err != nil {
			return nil, err
		}
		j.lastKeys[ix.ID] = last
	}
	page, err = j.db.IndexSourceRows(ctx, ix.Definition, after, limit)
	return slices.DeleteFunc(page, func(row index.SourceRow) bool { return row.Key > last }), err
}

// countRows counts the next page of the rows that ix covers, and stores the total after the last. The total serves only to
// show progress.
func (j *indexJob) countRows(ctx context.Context, ix index.Stored) error {
	if j.count.ID != ix.ID {
		j.count = ix
	}
	page, err := j.sourceRows(ctx, ix, j.count.Build.Last, rowsPerCountStep)
	if err != nil {
		return err
	}
	if len(page) == rowsPerCountStep {
		j.count.Build.Last, j.count.Build.Rows = page[len(page)-1], j.count.Build.Rows+len(page)
		return nil
	}
	ix.Build.TotalRows = j.count.Build.Rows + len(page)
	return j.commit(ctx, index.Change{Stored: ix}, nil)
}

// addEntries indexes the next page of rows. The writer reads them again, so no write can come between a row and its
// entry. A row that is created meanwhile gets its entry from its own transaction.
func (j *indexJob) addEntries(ctx context.Context, ix index.Stored) error {
	page, err := j.sourceRows(ctx, ix, ix.Build.Last, j.rowLimit)
	if err != nil {
		return err
	}
	n, covered := 0, make([]index.SourceRow, 0, len(page))
	for bytes := 0; n < len(page) && bytes < maxBytesPerBuildStep; n++ {
		if ix.Covers(page[n].Key) {
			covered, bytes = append(covered, page[n]), bytes+page[n].Bytes
		}
	}
	if n == len(page) && n < j.rowLimit {
		ix.Build = index.Build{Done: true, Skipped: ix.Build.Skipped}
	} else {
		ix.Build.Last, ix.Build.Rows = page[n-1], ix.Build.Rows+n
	}
	if err = j.commit(ctx, index.Change{Stored: ix}, covered); err == nil && ix.Build.Done {
		j.Logger.Info("an index is ready", "index", ix.Name)
	}
	return err
}

// drop drops one obsolete index.
func (j *indexJob) drop(ctx context.Context) (Progress, error) {
	obsolete := j.db.Indexes().Obsolete(j.wanted())
	if len(obsolete) == 0 {
		return Progress{}, nil
	}
	err := j.commit(ctx, index.Change{Stored: obsolete[0], Drop: true}, nil)
	if store.IsLockTimeout(err) {
		return Progress{Backlog: len(obsolete), WaitsFor: "a dump, query or vacuum that has locked the table of the index " + obsolete[0].Name}, nil
	}
	return j.progressWithMoreSteps(Progress{}, len(obsolete)-1), err
}

func (j *indexJob) commit(ctx context.Context, change index.Change, sources []index.SourceRow) error {
	rows := state.NewRows()
	rows.IndexChange = &change
	for _, row := range sources {
		rows.AddIndexBuildRead(change.Class, row)
	}
	return j.transact(ctx, rows, func(*state.Tx) (crdt.Stamp, int) {
		if !change.Park {
			change.Build.Skipped += rows.CountSkipped(change.Definition, sources)
		}
		return 0, len(sources) + 1
	})
}
