package program

import (
	"fmt"
	"io"
	"log"
	"log/slog"
	"os"
	"os/signal"
	"sync"
	"syscall"
	"time"

	"github.com/urfave/cli/v3"
)

// newLogger returns a logger that writes to stderr at the level given by the flag -log-level.
func newLogger(c *cli.Command) (*slog.Logger, error) {
	var level slog.Level
	if err := level.UnmarshalText([]byte(c.String("log-level"))); err != nil {
		return nil, fmt.Errorf("-log-level %s: use debug, info, warn or error", c.String("log-level"))
	}
	signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE) // else a write to a closed stderr ends the process
	out := &nonBlockingLogWriter{dest: c.Root().ErrWriter}
	c.Root().ErrWriter = out // so that the command's final error also goes through the non-blocking writer
	log.SetOutput(out)       // libraries print through the standard logger
	return slog.New(slog.NewTextHandler(out, &slog.HandlerOptions{Level: level})), nil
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
		lines = fmt.Appendf(lines, "time=%s level=WARN msg=\"lines of the log were dropped: nobody read it\" lines=%d\n",
			time.Now().Format(time.RFC3339Nano), o.droppedLines)
	}
	o.bufferedLines, o.droppedLines = nil, 0
	if len(lines) == 0 {
		close(o.flushed)
		o.flushed, o.destStalled = nil, false
	}
	return lines
}
