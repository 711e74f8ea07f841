package history

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"sync"
	"time"
)

// The names of the files in the folder of a history.
const (
	HistoryFile = "history.jsonl"
	LatencyFile = "latency.hlog"
)

const (
	chunkBytes      = 256 << 10 // size at which a buffer of history lines is queued for writing to disk
	maxQueuedChunks = 16        // Record blocks when this many chunks await the disk
)

// Writer writes the history of a run. Its method Record is safe for concurrent use.
type Writer struct {
	start     time.Time
	file, log *os.File

	mu        sync.Mutex
	chunk     []byte
	count     uint64
	latencies *latencies

	fullChunks chan []byte // buffers of history lines that wait to be written to disk
	freeChunks chan []byte // buffers that have been written to disk and can be reused
	failed     chan struct{}
	err        error // first write error; valid once failed is closed
	written    sync.WaitGroup
}

// Create creates the history files in dir and writes their headers. It fails if dir already contains a history. The
// caller must close the Writer.
func Create(dir string, h Header) (w *Writer, err error) {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return nil, fmt.Errorf("make the folder of the history: %w", err)
	}
	w = &Writer{
		start: h.Started, latencies: newLatencies(),
		fullChunks: make(chan []byte, maxQueuedChunks), freeChunks: make(chan []byte, maxQueuedChunks), failed: make(chan struct{}),
	}
	if w.file, err = create(dir, HistoryFile); err != nil {
		return nil, err
	}
	if w.log, err = create(dir, LatencyFile); err != nil {
		return nil, errors.Join(err, w.file.Close())
	}
	if err := w.writeHeaders(h); err != nil {
		return nil, errors.Join(err, w.file.Close(), w.log.Close())
	}
	w.written.Go(w.writeLoop)
	return w, nil
}

func create(dir, name string) (*os.File, error) {
	path := filepath.Join(dir, name)
	f, err := os.OpenFile(path, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o644)
	if errors.Is(err, os.ErrExist) {
		return nil, fmt.Errorf("%s is there already: record into another folder", path)
	}
	if err != nil {
		return nil, fmt.Errorf("create the history: %w", err)
	}
	return f, nil
}

func (w *Writer) writeHeaders(h Header) error {
	h.Format = Format
	line, err := json.Marshal(h)
	if err != nil {
		return fmt.Errorf("encode the head of the history: %w", err)
	}
	if err := writeTo(w.file, append(line, '\n')); err != nil {
		return err
	}
	return writeLogHeader(w.log, h)
}

// Record appends one operation to the history, and does not retain c. It blocks if the disk falls behind.
func (w *Writer) Record(c *Call) {
	if full := w.add(c); full != nil {
		w.fullChunks <- full
	}
}

// add encodes the operation into the current buffer. If the buffer is then full, it is returned for writing to disk and
// replaced. Otherwise the result is nil.
func (w *Writer) add(c *Call) (full []byte) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.chunk = appendCall(w.chunk, c, c.Sent.Sub(w.start).Nanoseconds(), c.Done.Sub(w.start).Nanoseconds())
	w.count++
	w.latencies.add(c)
	if len(w.chunk) < chunkBytes {
		return nil
	}
	full = w.chunk
	select {
	case w.chunk = <-w.freeChunks:
	default:
		w.chunk = make([]byte, 0, chunkBytes+chunkBytes/8)
	}
	return full
}

// writeLoop writes queued chunks until the queue is closed, and logs latencies once a second. After an error it keeps
// draining the queue, so that Record does not block.
func (w *Writer) writeLoop() {
	second := time.NewTicker(time.Second)
	defer second.Stop()
	for {
		select {
		case chunk, more := <-w.fullChunks:
			if !more {
				return
			}
			w.runUnlessFailed(func() error { return writeTo(w.file, chunk) })
			select {
			case w.freeChunks <- chunk[:0]:
			default:
			}
		case <-second.C:
			w.runUnlessFailed(w.logLatencies)
		}
	}
}

func (w *Writer) logLatencies() error {
	w.mu.Lock()
	interval := w.latencies.rotate(time.Now())
	w.mu.Unlock()
	return interval.write(w.log)
}

// runUnlessFailed calls do unless an earlier call failed, and records the first error.
func (w *Writer) runUnlessFailed(do func() error) {
	if w.err != nil {
		return
	}
	if w.err = do(); w.err != nil {
		close(w.failed)
	}
}

func writeTo(f io.Writer, b []byte) error {
	if _, err := f.Write(b); err != nil {
		return fmt.Errorf("write the history: %w", err)
	}
	return nil
}

// Failed returns a channel that is closed on the first write error. Later operations are discarded.
func (w *Writer) Failed() <-chan struct{} { return w.failed }

// Close flushes the remaining operations and writes the trailer. An error means that the history is incomplete. Record
// must not be called afterwards.
func (w *Writer) Close() error {
	w.fullChunks <- w.chunk
	close(w.fullChunks)
	w.written.Wait()
	w.runUnlessFailed(w.logLatencies)
	w.runUnlessFailed(w.writeTrailer)
	return errors.Join(w.err, w.file.Close(), w.log.Close())
}

// writeTrailer syncs all operations to disk, and only then writes the trailer.
func (w *Writer) writeTrailer() error {
	if err := w.file.Sync(); err != nil {
		return fmt.Errorf("sync the history: %w", err)
	}
	line, err := json.Marshal(trailer{Operations: &w.count})
	if err != nil {
		return fmt.Errorf("encode the end of the history: %w", err)
	}
	if err := writeTo(w.file, append(line, '\n')); err != nil {
		return err
	}
	return errors.Join(w.file.Sync(), w.log.Sync())
}
