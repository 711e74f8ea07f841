package httpserver

import (
	"fmt"
	"log/slog"
	"strings"
)

// redactQuoted cuts a fasthttp error message at the first quotation from the request, which may contain a token.
func withoutQuotes(message string) string {
	before, _, _ := strings.Cut(message, `"`)
	return strings.TrimRight(before, " :=,")
}

// redactedError wraps a fasthttp error so that its message is safe for responses and logs.
type unquoted struct{ error }

func (e unquoted) Error() string { return withoutQuotes(e.error.Error()) }
func (e unquoted) Unwrap() error { return e.error }

// debugLog implements fasthttp.Logger.
type debugLog struct{ *slog.Logger }

func (l debugLog) Printf(format string, args ...any) {
	for i, arg := range args {
		if err, ok := arg.(error); ok {
			args[i] = unquoted{err}
		}
	}
	l.Debug(fmt.Sprintf(format, args...))
}
