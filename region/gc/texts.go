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
	maxEditsBeforeGC = 20_000
	// maxTextBytesPerTx limits the in-memory size of the texts in one transaction. The last text may exceed the limit.
	maxTextBytesPerTx = 4 << 20
)

// textTombstoneJob deletes the characters whose removal every region has applied. Each round visits all texts that may contain
// garbage, however long that takes, so that constantly edited texts cannot starve the others.
type textTombstoneJob struct {
	txRunner
	roundStart         time.Time
	nextRoundGCHorizon crdt.Vector // what all regions had applied when this round began; the next round collects tombstones up to this vector
	gcHorizon          crdt.Vector // the version vector up to which this round collects tombstones; nil in the first round
	lastListedKey      string      // the key of the last text that the round has listed
	pendingKeys        []string    // the listed texts that are not yet fully collected
	roundDone          bool
	backlog            Progress // the texts whose garbage collection is blocked by an unreachable region
}

func (j *textTombstoneJob) step(ctx context.Context) (_ Progress, err error) {
	if j.roundStart.IsZero() || j.roundDone && time.Since(j.roundStart) >= j.TextHistoryRetention {
		if err := j.beginRound(ctx); err != nil {
			return Progress{}, err
		}
	}
	if j.roundDone {
		return j.backlog, nil
	}
	if len(j.pendingKeys) == 0 {
		if j.pendingKeys, err = j.Store.TextsNeedingGC(ctx, j.lastListedKey, maxRowsPerTx); err != nil || len(j.pendingKeys) == 0 {
			j.roundDone = err == nil
			return Progress{}, err
		}
		j.lastListedKey = j.pendingKeys[len(j.pendingKeys)-1]
	}
	n, err := j.collect(ctx, j.gcHorizon, j.pendingKeys...)
	j.pendingKeys = j.pendingKeys[n:]
	return j.progressWithMoreSteps(Progress{}, len(j.pendingKeys)), err
}

// beginRound starts a pass over all texts. It collects only tombstones that all regions had applied one pass earlier,
// so that recently read versions remain editable. The pass is skipped if there can be no new ones.
func (j *textTombstoneJob) beginRound(ctx context.Context) error {
	view := j.Tracker.View()
	next := view.StableVector()
	skip := j.nextRoundGCHorizon == nil || j.gcHorizon != nil && maps.Equal(j.nextRoundGCHorizon, j.gcHorizon)
	*j = textTombstoneJob{txRunner: j.txRunner, roundStart: time.Now(), nextRoundGCHorizon: next, gcHorizon: j.nextRoundGCHorizon, roundDone: skip}
	if !skip || DescribeUnreachablePeers(view) == "" {
		return nil
	}
	keys, err := j.Store.TextsNeedingGC(ctx, "", rowsPerScanPage)
	if len(keys) > 0 {
		j.backlog = Progress{Backlog: len(keys), WaitsFor: DescribeUnreachablePeers(view)}
	}
	return err
}

// collectHeavilyEdited deletes the removed characters of one text that has had more than maxEditsBeforeGC edits.
func (j *textTombstoneJob) collectHeavilyEdited(ctx context.Context) (Progress, error) {
	key := j.heavilyEditedTexts.anyKey()
	if key == "" {
		return Progress{}, nil
	}
	finished, err := j.collect(ctx, j.Tracker.View().StableVector(), key)
	if finished == 1 {
		j.heavilyEditedTexts.remove(key)
	}
	return j.progressWithMoreSteps(Progress{}, 1-finished), err
}

// collect deletes removed characters from as many of the texts as fit in a transaction. It returns how many texts are finished.
func (j *textTombstoneJob) collect(ctx context.Context, stable crdt.Vector, keys ...string) (finished int, err error) {
	rows, n := state.NewRows(), 0
	for size := 0; n < len(keys) && size < maxTextBytesPerTx; n++ {
		more, err := j.Store.PreloadTexts(ctx, keys[n])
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

// heavilyEditedTexts is the set of texts that have more than maxEditsBeforeGC uncollected edits.
type heavilyEditedTexts struct {
	mu   sync.Mutex
	keys map[string]bool
}

// add adds the texts in rows that have had more than maxEditsBeforeGC edits since they were last collected.
func (e *heavilyEditedTexts) add(rows *state.Rows) {
	for key, doc := range rows.Text {
		if doc.Uncollected() > maxEditsBeforeGC {
			e.mu.Lock()
			e.keys[key] = true
			e.mu.Unlock()
		}
	}
}

// anyKey returns an arbitrary key from the set, or "" if the set is empty.
func (e *heavilyEditedTexts) anyKey() string {
	e.mu.Lock()
	defer e.mu.Unlock()
	for key := range e.keys {
		return key
	}
	return ""
}

func (e *heavilyEditedTexts) remove(key string) {
	e.mu.Lock()
	defer e.mu.Unlock()
	delete(e.keys, key)
}
