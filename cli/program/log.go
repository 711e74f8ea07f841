package program

import (
	"bytes"
	"fmt"
	"io"
	"log"
	"log/slog"
	"os"
	"os/signal"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/urfave/cli/v3"
)

// newLogger returns a logger that writes to stderr as the flags -log-level and -log-format say.
func newLogger(c *cli.Command) (*slog.Logger, error) {
	var level slog.Level
	if err := level.UnmarshalText([]byte(c.String("log-level"))); err != nil {
		return nil, fmt.Errorf("-log-level %s: use debug, info, warn or error", c.String("log-level"))
	}
	format := c.String("log-format")
	if format != "" && format != "text" && !logsJSON(c) {
		return nil, fmt.Errorf("-log-format %s: use text or json", format)
	}
	signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE, syscall.SIGHUP) // else a closed stderr, or a reload during shutdown, ends the process
	out := &nonBlockingLogWriter{dest: c.Root().ErrWriter, json: logsJSON(c)}
	c.Root().ErrWriter = out // so that the command's final error also goes through the non-blocking writer
	logger := loggerFor(out, out.json, level)
	log.SetFlags(0)
	log.SetOutput(slog.NewLogLogger(logger.Handler(), max(level, slog.LevelWarn)).Writer()) // libraries print through the standard logger
	return logger, nil
}

func logsJSON(c *cli.Command) bool { return strings.EqualFold(c.String("log-format"), "json") }

func loggerFor(out io.Writer, json bool, level slog.Level) *slog.Logger {
	if json {
		return slog.New(slog.NewJSONHandler(out, &slog.HandlerOptions{Level: level, ReplaceAttr: stringerAsText}))
	}
	return slog.New(slog.NewTextHandler(out, &slog.HandlerOptions{Level: level}))
}

// stringerAsText makes durations, addresses and version vectors read in JSON as they do in text.
func stringerAsText(_ []string, a slog.Attr) slog.Attr {
	if _, ok := a.Value.Any().(fmt.Stringer); ok && a.Value.Kind() != slog.KindTime {
		return slog.String(a.Key, a.Value.String())
	}
	return a
}

const (
	maxBufferedLogBytes = 1 << 20                // the limit of log output that is buffered while stderr is blocked
	logWriteTimeout     = 100 * time.Millisecond // how long a log call waits for its line to be written
	logFlushTimeout     = time.Second            // how long an exiting program waits for buffered lines
)

// nonBlockingLogWriter writes log lines without blocking the program when the reader has stalled or gone. Write waits up to
// logWriteTimeout for its line. After a timeout, Write only buffers lines until the reader has caught up. Lines beyond
// maxBufferedLogBytes are dropped.
type nonBlockingLogWriter struct {
	dest io.Writer
	json bool

	mu            sync.Mutex
	bufferedLines []byte
	droppedLines  int
	flushed       chan struct{} // closed when the buffer has been written; nil while nothing is pending
	destStalled   bool
}

// Write implements io.Writer. It never returns an error.
func (o *nonBlockingLogWriter) Write(line []byte) (int, error) {
	if o.enqueue(line) {
		o.waitForFlush(logWriteTimeout)
	}
	return len(line), nil
}

// enqueue buffers line, or drops it if the buffer is full. It reports whether the caller should wait for the line to be
// written.
func (o *nonBlockingLogWriter) enqueue(line []byte) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	if len(o.bufferedLines)+len(line) > maxBufferedLogBytes {
		o.droppedLines++
		return false
	}
	o.bufferedLines = append(o.bufferedLines, line...)
	if o.flushed == nil {
		o.flushed = make(chan struct{})
		go o.drain()
	}
	return !o.destStalled
}

// waitForFlush returns when all lines are written, or after limit.
func (o *nonBlockingLogWriter) waitForFlush(limit time.Duration) {
	o.mu.Lock()
	written := o.flushed
	o.mu.Unlock()
	if written == nil {
		return
	}
	select {
	case <-written:
	case <-time.After(limit):
		o.mu.Lock()
		defer o.mu.Unlock()
		o.destStalled = o.flushed == written
	}
}

func (o *nonBlockingLogWriter) drain() {
	for lines := o.takeBuffered(); len(lines) > 0; lines = o.takeBuffered() {
		_, _ = o.dest.Write(lines) // a failure to write the log cannot be reported anywhere
	}
}

// takeBuffered removes and returns the buffered log lines. If there are none, it signals that the flush is complete.
// The caller must then stop draining.
func (o *nonBlockingLogWriter) takeBuffered() []byte {
	o.mu.Lock()
	defer o.mu.Unlock()
	lines := o.bufferedLines
	if o.droppedLines > 0 {
		var warning bytes.Buffer
		loggerFor(&warning, o.json, slog.LevelWarn).Warn("lines of the log were dropped: nobody read it", "lines", o.droppedLines)
		lines = append(lines, warning.Bytes()...)
	}
	o.bufferedLines, o.droppedLines = nil, 0
	if len(lines) == 0 {
		close(o.flushed)
		o.flushed, o.destStalled = nil, false
	}
	return lines
}
