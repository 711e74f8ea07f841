package httpserver

import (
	"fmt"
	"log/slog"
	"strings"
)

// redactQuoted truncates a fasthttp error message at its first double quote. The quoted text comes from the request,
// and may contain an access token.
func redactQuoted(message string) string {
	before, _, _ := strings.Cut(message, `"`)
	return strings.TrimRight(before, " :=,")
}

// redactedError wraps a fasthttp error so that its message is safe for responses and logs.
type redactedError struct{ error }

func (e redactedError) Error() string { return redactQuoted(e.error.Error()) }
func (e redactedError) Unwrap() error { return e.error }

// fasthttpDebugLogger implements fasthttp.Logger.
type fasthttpDebugLogger struct{ *slog.Logger }

func (l fasthttpDebugLogger) Printf(format string, args ...any) {
	for i, arg := range args {
		if err, ok := arg.(error); ok {
			args[i] = redactedError{err}
		}
	}
	l.Debug(fmt.Sprintf(format, args...))
}
