package node

import (
	"context"
	"errors"
	"time"

	"github.com/pangea-db/pangea/region/store"
)

// syncNotes exchanges the drain and the report of lost writes with the database, so that both outlast the process and its machine.
func (k *monitor) syncNotes(ctx context.Context) error {
	mark, orderedAt := k.node.api.DrainOrder()
	drain, drainErr := k.mergeNote(ctx, "drain", store.Note{Value: mark, ChangedAt: orderedAt})
	if drain.ChangedAt > orderedAt {
		k.node.api.ReplaceDrainOrder(mark, drain.Value)
	}
	return errors.Join(drainErr, k.node.lostWrites.syncNote(func(ours store.Note) (store.Note, error) { return k.mergeNote(ctx, "lost-writes", ours) }))
}

// mergeNote is Store.MergeNote, but runs no query for a note that is in k.syncedNotes.
func (k *monitor) mergeNote(ctx context.Context, name string, ours store.Note) (store.Note, error) {
	if synced, ok := k.syncedNotes[name]; ok && synced.ChangedAt >= ours.ChangedAt {
		return synced, nil
	}
	newest, err := k.node.store.MergeNote(ctx, name, ours)
	if err == nil {
		k.syncedNotes[name] = newest
	} else if store.IsDiskFull(err) { // That is reported already, and the next round tries again.
		err = nil
	}
	return newest, err
}

// saveLastNotes saves what has changed since the last round of a monitor whose ctx has ended.
func (k *monitor) saveLastNotes(ctx context.Context) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Second)
	defer cancel()
	_ = k.syncNotes(ctx) // The region must also stop while its database is down.
}

// syncNote passes the current loss to merge, which returns the newest stored note. The first call only loads the note of
// an earlier process. Only the monitor may call it.
func (l *lostWrites) syncNote(merge func(store.Note) (store.Note, error)) error {
	inherited := l.inherited.Load()
	if inherited == nil {
		stored, err := merge(store.Note{})
		if err == nil {
			l.inherited.Store(&stored)
		}
		return err
	}
	loss, detail := l.recentLoss(), ""
	if loss.isProblem() {
		detail = loss.String()
	} else if l.noted.Value != "" && isRecent(*inherited) { // Missing writes have returned, but the earlier loss remains.
		detail = inherited.Value
	}
	if detail != l.noted.Value || loss.missing > 0 && time.Since(time.Unix(0, l.noted.ChangedAt)) > time.Minute {
		l.noted = store.Note{Value: detail, ChangedAt: max(time.Now().UnixNano(), l.noted.ChangedAt+1, inherited.ChangedAt+1)}
	}
	_, err := merge(l.noted)
	return err
}

func isRecent(loss store.Note) bool {
	return loss.Value != "" && time.Since(time.Unix(0, loss.ChangedAt)) < lossReportDuration
}
