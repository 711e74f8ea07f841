package trace

import (
	"context"
	"log/slog"
	"time"

	"golang.org/x/time/rate"
)

// limit bounds a rate, and says so once a minute while it refuses. At level debug it refuses nothing.
type limit struct {
	log     *slog.Logger
	rate    *rate.Limiter
	message string
	telling rate.Sometimes
}

func newLimit(log *slog.Logger, perSecond rate.Limit, burst int, message string) *limit {
	return &limit{log: log, rate: rate.NewLimiter(perSecond, burst), message: message, telling: rate.Sometimes{Interval: time.Minute}}
}

func (l *limit) allows() bool {
	if l.log.Enabled(context.Background(), slog.LevelDebug) || l.rate.Allow() {
		return true
	}
	l.telling.Do(func() { l.log.Info(l.message, "per_second", int(l.rate.Limit())) })
	return false
}

// Limited returns a logger that writes 100 lines about traced entries a second, after a burst of 1,000, and all other lines. A
// region that catches up gets the traced entries of hours within seconds, and a journal that is flooded drops errors too.
func Limited(log *slog.Logger) *slog.Logger {
	return slog.New(limited{log.Handler(), newLimit(log, 100, 1000, "too many entries are traced, and some are not logged")})
}

// limited implements slog.Handler.
type limited struct {
	slog.Handler
	limit *limit
}

func (h limited) Handle(ctx context.Context, r slog.Record) error {
	if ctx.Value(entryKey{}) != nil && !h.limit.allows() {
		return nil
	}
	return h.Handler.Handle(ctx, r)
}

func (h limited) WithAttrs(attrs []slog.Attr) slog.Handler {
	return limited{h.Handler.WithAttrs(attrs), h.limit}
}

func (h limited) WithGroup(name string) slog.Handler {
	return limited{h.Handler.WithGroup(name), h.limit}
}
