package pangeahttp

import (
	"context"
	"errors"
	"log/slog"
	"net/http"
	"slices"

	"github.com/pangea-db/pangea/client"
)

// HandlerFunc is a handler that may return an error instead of a response. Error then responds. To respond differently
// to an error, handle it in the function.
type HandlerFunc func(http.ResponseWriter, *http.Request) error

// ServeHTTP calls f. If f fails after it has begun to respond, the response is aborted, so that it does not look complete.
func (f HandlerFunc) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	response := &responseWriter{ResponseWriter: w, beforeHeader: func() {}}
	if err := f(response, r); err != nil && response.headerDone {
		logIfUnexpected(r, err)
		panic(http.ErrAbortHandler)
	} else if err != nil {
		Error(w, r, err)
	}
}

// Error responds with the Status of err and a fixed text, which reveals no key or address. A 503 has Retry-After. The
// cause of a 500 is logged with the default logger of log/slog.
func Error(w http.ResponseWriter, r *http.Request, err error) {
	logIfUnexpected(r, err)
	status := Status(err)
	text := http.StatusText(status)
	switch status {
	case http.StatusServiceUnavailable:
		w.Header().Set("Retry-After", "1")
	case http.StatusGatewayTimeout:
		text = "Your change may have been saved. Please check before you try again."
	}
	w.Header().Set("Cache-Control", "no-store")
	http.Error(w, text, status)
}

func logIfUnexpected(r *http.Request, err error) {
	if Status(err) == http.StatusInternalServerError {
		slog.ErrorContext(r.Context(), "the handler failed", "pattern", r.Pattern, "error", err)
	}
}

// Status returns the HTTP status with which an application should report err:
//
//   - 504 if a write may have happened, or was not acknowledged;
//   - 503 if the regions are unreachable, busy or behind the session, or if a context has ended;
//   - 409 if a handle is taken, a stock is sold out, or a condition has failed;
//   - 404 if a record is absent;
//   - 413 if a value is too large;
//   - 500 for any other error.
func Status(err error) int {
	is := func(targets ...error) bool {
		return slices.ContainsFunc(targets, func(target error) bool { return errors.Is(err, target) })
	}
	received := 0
	if problem, ok := errors.AsType[*client.Problem](err); ok {
		received = problem.Status
	}
	switch {
	case is(client.ErrUnknown, client.ErrNotAcknowledged):
		return http.StatusGatewayTimeout
	case is(context.DeadlineExceeded, context.Canceled, client.ErrBehind), received == http.StatusServiceUnavailable, received == http.StatusTooManyRequests:
		return http.StatusServiceUnavailable
	case is(client.ErrTaken, client.ErrSoldOut, client.ErrChanged, client.ErrExists, client.ErrGone):
		return http.StatusConflict
	case is(client.ErrNotFound):
		return http.StatusNotFound
	case received == http.StatusRequestEntityTooLarge:
		return received
	}
	return http.StatusInternalServerError
}
