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
func logger(c *cli.Command) (*slog.Logger, error) {
	var level slog.Level
	if err := level.UnmarshalText([]byte(c.String("log-level"))); err != nil {
		return nil, fmt.Errorf("-log-level %s: use debug, info, warn or error", c.String("log-level"))
	}
	signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE) // else a write to a closed stderr ends the process
	out := &output{to: c.Root().ErrWriter}
	c.Root().ErrWriter = out // Run prints the final error here
	log.SetOutput(out)       // libraries print through the standard logger
	return slog.New(slog.NewTextHandler(out, &slog.HandlerOptions{Level: level})), nil
}

const (
	maxUnwritten = 1 << 20                // the limit of log output that is buffered for a stalled reader
	patience     = 100 * time.Millisecond // how long a log call waits for its line to be written
	lastPatience = time.Second            // how long an exiting program waits for buffered lines
)

// logWriter writes log lines without blocking the program when the reader has stalled or gone. Write waits up to
// logWriteTimeout for its line. After a timeout, Write only buffers lines until the reader has caught up. Lines beyond
// maxBufferedLogBytes are dropped.
type output struct {
	to io.Writer

	mu      sync.Mutex
	lines   []byte
	dropped int
	written chan struct{} // closed when the buffer has been written; nil while nothing is pending
	late    bool
}

// Write implements io.Writer. It never returns an error.
func (o *output) Write(line []byte) (int, error) {
	if o.add(line) {
		o.wait(patience)
	}
	return len(line), nil
}

// enqueue buffers line, or drops it if the buffer is full. It reports whether the caller should wait for the line to be
// written.
func (o *output) add(line []byte) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	if len(o.lines)+len(line) > maxUnwritten {
		o.dropped++
		return false
	}
	o.lines = append(o.lines, line...)
	if o.written == nil {
		o.written = make(chan struct{})
		go o.drain()
	}
	return !o.late
}

// wait returns when all lines are written, or after limit.
func (o *output) wait(limit time.Duration) {
	o.mu.Lock()
	written := o.written
	o.mu.Unlock()
	if written == nil {
		return
	}
	select {
	case <-written:
	case <-time.After(limit):
		o.mu.Lock()
		defer o.mu.Unlock()
		o.late = o.written == written
	}
}

func (o *output) drain() {
	for lines := o.take(); len(lines) > 0; lines = o.take() {
		_, _ = o.to.Write(lines) // there is no other place to report it
	}
}

// takeBuffered removes and returns the buffered lines. If there are none, it wakes the waiting callers, and drain must
// return.
func (o *output) take() []byte {
	o.mu.Lock()
	defer o.mu.Unlock()
	lines := o.lines
	if o.dropped > 0 {
		lines = fmt.Appendf(lines, "time=%s level=WARN msg=\"lines of the log were dropped: nobody read it\" lines=%d\n",
			time.Now().Format(time.RFC3339Nano), o.dropped)
	}
	o.lines, o.dropped = nil, 0
	if len(lines) == 0 {
		close(o.written)
		o.written, o.late = nil, false
	}
	return lines
}
