package trace

import (
	"context"
	"log/slog"
	"time"

	"golang.org/x/time/rate"
)

// logLimiter limits the rate of log lines, and logs a notice once a minute while it is dropping lines. If debug logging
// is enabled, it drops nothing.
type logLimiter struct {
	log             *slog.Logger
	rate            *rate.Limiter
	dropWarning     string
	warningThrottle rate.Sometimes
}

func newLogLimiter(log *slog.Logger, perSecond rate.Limit, burst int, message string) *logLimiter {
	return &logLimiter{log: log, rate: rate.NewLimiter(perSecond, burst), dropWarning: message, warningThrottle: rate.Sometimes{Interval: time.Minute}}
}

func (l *logLimiter) allow() bool {
	if l.log.Enabled(context.Background(), slog.LevelDebug) || l.rate.Allow() {
		return true
	}
	l.warningThrottle.Do(func() { l.log.Info(l.dropWarning, "per_second", int(l.rate.Limit())) })
	return false
}

// NewRateLimitedLogger returns a logger that limits lines about traced entries to 100 per second, with a burst of 1,000. Other
// lines are not limited. A region that catches up receives hours of traced entries within seconds, and a flooded system
// journal would drop errors too.
func NewRateLimitedLogger(log *slog.Logger) *slog.Logger {
	return slog.New(limitedHandler{log.Handler(), newLogLimiter(log, 100, 1000, "too many entries are traced, and some are not logged")})
}

// limitedHandler is the slog.Handler behind NewRateLimitedLogger.
type limitedHandler struct {
	slog.Handler
	limit *logLimiter
}

func (h limitedHandler) Handle(ctx context.Context, r slog.Record) error {
	if ctx.Value(tracedEntryContextKey{}) != nil && !h.limit.allow() {
		return nil
	}
	return h.Handler.Handle(ctx, r)
}

func (h limitedHandler) WithAttrs(attrs []slog.Attr) slog.Handler {
	return limitedHandler{h.Handler.WithAttrs(attrs), h.limit}
}

func (h limitedHandler) WithGroup(name string) slog.Handler {
	return limitedHandler{h.Handler.WithGroup(name), h.limit}
}
