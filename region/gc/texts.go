package gc

import (
	"context"
	"maps"
	"sync"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region/state"
)

const (
	// maxEditsBeforeGC is the number of edits after which a text's tombstones are collected without waiting for
	// Config.TextHistoryRetention. More tombstones would make edits slow.
	editThreshold = 20_000
	// transactionBytes limits the in-memory size of the texts in one transaction. The last text may exceed the limit.
	transactionBytes = 4 << 20
)

// textJob deletes the characters whose removal every region has applied. Each round visits all texts that may contain
// garbage, however long that takes, so that constantly edited texts cannot starve the others.
type textJob struct {
	worker
	roundStart time.Time   // when this round began
	nextStable crdt.Vector // what all regions had applied when this round began; the next round collects tombstones up to this vector
	stable     crdt.Vector // the version vector up to which this round collects tombstones; nil in the first round
	after      string      // the key of the last text that the round has listed
	keys       []string    // the listed texts that are not yet fully collected
	done       bool
	backlog    Progress // the texts that cannot be collected because a region is unreachable; set only if the round was skipped
}

func (j *textJob) step(ctx context.Context) (_ Progress, err error) {
	if j.roundStart.IsZero() || j.done && time.Since(j.roundStart) >= j.EditWindow {
		if err := j.beginRound(ctx); err != nil {
			return Progress{}, err
		}
	}
	if j.done {
		return j.backlog, nil
	}
	if len(j.keys) == 0 {
		if j.keys, err = j.Store.CollectableTexts(ctx, j.after, maxRows); err != nil || len(j.keys) == 0 {
			j.done = err == nil
			return Progress{}, err
		}
		j.after = j.keys[len(j.keys)-1]
	}
	n, err := j.collect(ctx, j.stable, j.keys...)
	j.keys = j.keys[n:]
	return j.continueRound(Progress{}, len(j.keys)), err
}

// beginRound starts a pass over all texts. The pass collects only the tombstones that all regions had applied when the
// previous pass began, so that recently read versions remain editable. The pass is skipped if that limit has not
// advanced.
func (j *textJob) beginRound(ctx context.Context) error {
	view := j.Tracker.View()
	next := view.Stable()
	skip := j.nextStable == nil || j.stable != nil && maps.Equal(j.nextStable, j.stable)
	*j = textJob{worker: j.worker, roundStart: time.Now(), nextStable: next, stable: j.nextStable, done: skip}
	if !skip || DescribeUnreachable(view) == "" {
		return nil
	}
	keys, err := j.Store.CollectableTexts(ctx, "", pageRows)
	if len(keys) > 0 {
		j.backlog = Progress{Backlog: len(keys), WaitsFor: DescribeUnreachable(view)}
	}
	return err
}

// stepEdited deletes the removed characters of one text that has had more than editThreshold edits.
func (j *textJob) stepEdited(ctx context.Context) (Progress, error) {
	key := j.edited.next()
	if key == "" {
		return Progress{}, nil
	}
	finished, err := j.collect(ctx, j.Tracker.View().Stable(), key)
	if finished == 1 {
		j.edited.remove(key)
	}
	return j.continueRound(Progress{}, 1-finished), err
}

// collect deletes removed characters from as many of the texts as fit in a transaction. It returns how many texts are finished.
func (j *textJob) collect(ctx context.Context, stable crdt.Vector, keys ...string) (finished int, err error) {
	rows, n := state.NewRows(), 0
	for size := 0; n < len(keys) && size < transactionBytes; n++ {
		more, err := j.Store.LoadTexts(ctx, keys[n])
		if err != nil {
			return 0, err
		}
		rows.AddTextRead(keys[n])
		size += more
	}
	err = j.transact(ctx, rows, func(*state.Tx) (floor crdt.Stamp, changes int) {
		for more := false; !more && finished < n && changes < j.rowLimit; {
			doc := rows.Text[keys[finished]]
			before := doc.Edits()
			if more = doc.Collect(stable, j.rowLimit-changes); !more {
				finished++
			}
			changes += int(doc.Edits() - before)
		}
		return 0, changes
	})
	if err != nil {
		return 0, err
	}
	return finished, nil
}

// editedTexts is the set of texts that have more than editThreshold uncollected edits.
type editedTexts struct {
	mu   sync.Mutex
	keys map[string]bool
}

// add adds the texts in rows that have had more than editThreshold edits since they were last collected.
func (e *editedTexts) add(rows *state.Rows) {
	for key, doc := range rows.Text {
		if doc.Uncollected() > editThreshold {
			e.mu.Lock()
			e.keys[key] = true
			e.mu.Unlock()
		}
	}
}

// next returns an arbitrary key from the set, or "" if the set is empty.
func (e *editedTexts) next() string {
	e.mu.Lock()
	defer e.mu.Unlock()
	for key := range e.keys {
		return key
	}
	return ""
}

func (e *editedTexts) remove(key string) {
	e.mu.Lock()
	defer e.mu.Unlock()
	delete(e.keys, key)
}
