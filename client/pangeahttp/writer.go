package pangeahttp

import (
	"bufio"
	"net"
	"net/http"
)

// responseWriter calls a function once, just before the response's header is sent.
type responseWriter struct {
	http.ResponseWriter
	beforeHeader func()
	headerDone   bool
}

func (w *responseWriter) finishHeader() {
	if !w.headerDone {
		w.headerDone = true
		w.beforeHeader()
	}
}

func (w *responseWriter) WriteHeader(status int) {
	if status >= http.StatusOK || status == http.StatusSwitchingProtocols { // Other 1xx responses precede the final header.
		w.finishHeader()
	}
	w.ResponseWriter.WriteHeader(status)
}

func (w *responseWriter) Write(p []byte) (int, error) {
	w.finishHeader()
	return w.ResponseWriter.Write(p)
}

// Flush implements http.Flusher.
func (w *responseWriter) Flush() { _ = w.FlushError() }

// FlushError is the form of Flush that http.ResponseController prefers.
func (w *responseWriter) FlushError() error {
	w.finishHeader()
	return http.NewResponseController(w.ResponseWriter).Flush()
}

// Hijack implements http.Hijacker, which WebSocket libraries need.
func (w *responseWriter) Hijack() (net.Conn, *bufio.ReadWriter, error) {
	w.finishHeader()
	return http.NewResponseController(w.ResponseWriter).Hijack()
}

// Unwrap gives http.ResponseController access to the other methods of the original writer.
func (w *responseWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }
