package trace

import (
	"context"
	"log/slog"
	"sync/atomic"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// Follow logs that an entry has reached a stage: at level info if it is traced, else at level debug.
func Follow(l *slog.Logger, traced bool, stage string, o crdt.Origin, seq uint64, more ...slog.Attr) {
	if !traced {
		region.Follow(l, stage, o, seq, seq, more...)
		return
	}
	l.LogAttrs(aboutEntry(), slog.LevelInfo, stage, append([]slog.Attr{region.EntryAttr(o, seq)}, more...)...)
}

// Recent remembers traced entries, of which the database knows nothing. An entry takes the place of the one that is a
// multiple of 1,024 before it. The zero value is empty, and any goroutine may use it.
type Recent struct {
	slots [1024]atomic.Pointer[region.Position]
}

// Add remembers an entry.
func (r *Recent) Add(p region.Position) { r.slot(p).Store(&p) }

// Has reports whether an entry is remembered.
func (r *Recent) Has(p region.Position) bool {
	at := r.slot(p).Load()
	return at != nil && *at == p
}

func (r *Recent) slot(p region.Position) *atomic.Pointer[region.Position] {
	return &r.slots[p.Seq%uint64(len(r.slots))]
}

type entryKey struct{}

// aboutEntry is the context by which Limited knows the lines that it may drop.
func aboutEntry() context.Context { return context.WithValue(context.Background(), entryKey{}, true) }
