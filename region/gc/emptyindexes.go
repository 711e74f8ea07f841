package gc

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/index"
)

const (
	// sampledKeys is how many keys are searched for one with the suffix of an empty index.
	sampledKeys = 100
	// emptyCheckPauseFactor is the least ratio of the pause after a check to its duration. A check is slow if an index
	// begins with many dead entries, or the sampled record is large.
	emptyCheckPauseFactor = 20
)

// emptyIndexJob finds the indexes that are empty although their prefix has records, which suggests a wrong definition.
// The build cannot tell that, because an index is often declared before its records are written.
type emptyIndexJob struct {
	*indexJob
	checkedCommits int64 // the value of Collector.commits before the last check
	notBefore      time.Time
}

func (j *emptyIndexJob) step(ctx context.Context) (Progress, error) {
	commits, start := j.commits.Load(), time.Now()
	if ready, _ := j.Tracker.Ready(); !ready || commits == j.checkedCommits || start.Before(j.notBefore) {
		return Progress{}, nil
	}
	var warnings []region.Problem
	for _, d := range j.wanted() {
		reason, remedy, err := j.whyEmpty(ctx, d)
		if err != nil {
			return Progress{}, err
		}
		if reason != "" {
			detail := fmt.Sprintf("the index %s is empty, although its prefix has records; one is left out because %s", d.Name, reason)
			warnings = append(warnings, region.Problem{Kind: "empty-index", Detail: detail, Remedy: remedy})
		}
	}
	j.emptyIndexWarnings.Store(&warnings)
	j.checkedCommits, j.notBefore = commits, time.Now().Add(emptyCheckPauseFactor*time.Since(start))
	return Progress{}, nil
}

// whyEmpty returns no reason if the index is incomplete or has entries, or if its prefix has no records.
func (j *emptyIndexJob) whyEmpty(ctx context.Context, d index.Definition) (reason, remedy string, err error) {
	scan, _ := d.Plan(index.Query{}) // A query without parameters is valid.
	scan.Limit, scan.MaxSkipped, scan.Now = sampledKeys, rowsPerScanPage, j.Tracker.View().MedianClockTime()
	sample, err := j.db.SampleOfEmptyIndex(ctx, scan)
	if _, building := errors.AsType[*index.BuildingError](err); building {
		return "", "", nil
	}
	if sample.Exists {
		reason, remedy = d.WhyLeftOut(sample)
	}
	return reason, remedy, err
}

// EmptyIndexWarnings returns a warning for each index that was empty at the last check, although its prefix had records.
// It does not query the database.
func (c *Collector) EmptyIndexWarnings() []region.Problem {
	if warnings := c.emptyIndexWarnings.Load(); warnings != nil {
		return *warnings
	}
	return nil
}
