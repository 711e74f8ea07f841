package input

import (
	"errors"
	"io"
	"strings"
	"sync/atomic"
	"time"
)

const (
	// idleWait is the longest time for which a Reader holds rows back while it waits for more.
	idleWait = 250 * time.Millisecond
	// detectionWait replaces idleWait at the beginning of the input, from which the format is detected.
	detectionWait = 2 * time.Second
)

// ErrIdle means that a pipe has no further row yet. The caller should process the rows that it has, and read again.
var ErrIdle = errors.New("the input is idle")

// countingReader counts the bytes that are read through it.
type countingReader struct {
	io.Reader
	count atomic.Int64
}

func (c *countingReader) Read(p []byte) (int, error) {
	n, err := c.Reader.Read(p)
	c.count.Add(int64(n))
	return n, err
}

// timedReader adds a timeout to a reader that has none, such as standard input.
type timedReader struct {
	reader  io.Reader
	buffer  [chunkSize]byte
	pending chan readResult // the result of the read in progress, or nil if there is none
}

type readResult struct {
	n   int
	err error
}

// copyTo copies n bytes to w. If that takes longer than wait, it returns ErrIdle, and the next call loses nothing.
func (r *timedReader) copyTo(w *strings.Builder, n int, wait time.Duration) error {
	for timeout := time.After(wait); n > 0; {
		if r.pending == nil {
			r.pending = make(chan readResult, 1)
			go r.read(min(n, chunkSize), r.pending)
		}
		select {
		case <-timeout:
			return ErrIdle
		case result := <-r.pending:
			w.Write(r.buffer[:result.n])
			if r.pending, n = nil, n-result.n; result.err != nil {
				return result.err
			}
		}
	}
	return nil
}

func (r *timedReader) read(limit int, done chan<- readResult) {
	n, err := r.reader.Read(r.buffer[:limit])
	done <- readResult{n, err}
}
