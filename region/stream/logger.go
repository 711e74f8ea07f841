package stream

import (
	"context"
	"fmt"
	"log/slog"
	"strings"
)

// logger forwards nats-server's log to slog. It hands a fatal error to Serve, whereas nats-server's own logger would
// exit the process.
type logger struct {
	slog        *slog.Logger
	fatalErrors chan error
}

func newLogger(l *slog.Logger) *logger {
	return &logger{slog: l.With("part", "nats-server"), fatalErrors: make(chan error, 1)}
}

func (l *logger) Fatalf(format string, v ...any) {
	select {
	case l.fatalErrors <- fmt.Errorf(format, v...):
	default:
	}
}

// Errorf logs an error. Rejected clients are logged at debug level only, because anyone could flood the log with them,
// and a metric counts them.
func (l *logger) Errorf(format string, v ...any) {
	text, level := fmt.Sprintf(format, v...), slog.LevelError
	if strings.Contains(text, "TLS handshake error") || strings.Contains(strings.ToLower(text), "authentication") {
		level = slog.LevelDebug
	}
	l.slog.Log(context.Background(), level, text)
}

func (l *logger) Warnf(format string, v ...any)   { l.slog.Warn(fmt.Sprintf(format, v...)) }
func (l *logger) Noticef(format string, v ...any) { l.slog.Debug(fmt.Sprintf(format, v...)) }
func (l *logger) Debugf(string, ...any)           {}
func (l *logger) Tracef(string, ...any)           {}
