package trace

import (
	"context"
	"log/slog"
	"sync/atomic"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// LogEntryStage logs that a replication log entry has reached a stage, such as "shipped" or "merged". It logs at level info
// if traced is true, and otherwise at level debug.
func LogEntryStage(l *slog.Logger, traced bool, stage string, o crdt.Origin, seq uint64, more ...slog.Attr) {
	ctx, level := context.Background(), slog.LevelDebug
	if traced {
		ctx, level = tracedEntryContext(), slog.LevelInfo
	}
	if l.Enabled(ctx, level) {
		l.LogAttrs(ctx, level, stage, append([]slog.Attr{region.EntryAttr(o, seq)}, more...)...)
	}
}

// RecentTracedEntries remembers which recent log entries are traced, because the database does not store that. It is a ring
// of 1,024 slots indexed by sequence number. The zero value is empty, and it is safe for concurrent use.
type RecentTracedEntries struct {
	slots [1024]atomic.Pointer[region.Position]
}

// Add marks the log entry at position p as belonging to a traced request.
func (r *RecentTracedEntries) Add(p region.Position) { r.slot(p).Store(&p) }

// Has reports whether the log entry at position p is marked as traced. Newer entries may have evicted the mark.
func (r *RecentTracedEntries) Has(p region.Position) bool {
	at := r.slot(p).Load()
	return at != nil && *at == p
}

func (r *RecentTracedEntries) slot(p region.Position) *atomic.Pointer[region.Position] {
	return &r.slots[p.Seq%uint64(len(r.slots))]
}

type tracedEntryContextKey struct{}

// tracedEntryContext returns the context that marks a log line as being about a traced entry, so that NewRateLimitedLogger may drop
// it.
func tracedEntryContext() context.Context {
	return context.WithValue(context.Background(), tracedEntryContextKey{}, true)
}
