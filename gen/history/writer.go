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

// These files make up a history, which is the recording of a load test.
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
	runStart                 time.Time
	historyFile, latencyFile *os.File

	mu             sync.Mutex
	currentChunk   []byte
	operationCount uint64
	latencies      *latencyHistograms

	fullChunks    chan []byte // buffers of history lines that wait to be written to disk
	freeChunks    chan []byte // buffers that have been written to disk and can be reused
	writeFailed   chan struct{}
	err           error // first write error; valid once writeFailed is closed
	writeLoopDone sync.WaitGroup
}

// Create creates the history files in dir and writes their headers. It fails if dir already contains a history. The
// caller must close the Writer.
func Create(dir string, h Header) (w *Writer, err error) {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return nil, fmt.Errorf("make the folder of the history: %w", err)
	}
	w = &Writer{
		runStart: h.StartedAt, latencies: newLatencyHistograms(),
		fullChunks: make(chan []byte, maxQueuedChunks), freeChunks: make(chan []byte, maxQueuedChunks), writeFailed: make(chan struct{}),
	}
	if w.historyFile, err = createNewFile(dir, HistoryFile); err != nil {
		return nil, err
	}
	if w.latencyFile, err = createNewFile(dir, LatencyFile); err != nil {
		return nil, errors.Join(err, w.historyFile.Close())
	}
	if err := w.writeHeaders(h); err != nil {
		return nil, errors.Join(err, w.historyFile.Close(), w.latencyFile.Close())
	}
	w.writeLoopDone.Go(w.writeLoop)
	return w, nil
}

func createNewFile(dir, name string) (*os.File, error) {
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
	h.FormatVersion = FormatVersion
	line, err := json.Marshal(h)
	if err != nil {
		return fmt.Errorf("encode the head of the history: %w", err)
	}
	if err := writeTo(w.historyFile, append(line, '\n')); err != nil {
		return err
	}
	return writeLatencyLogHeader(w.latencyFile, h)
}

// Record appends one operation to the history, and does not retain c. It blocks if the disk falls behind.
func (w *Writer) Record(c *CompletedOp) {
	if full := w.appendToChunk(c); full != nil {
		w.fullChunks <- full
	}
}

// appendToChunk encodes the operation into the current buffer. If the buffer is then full, it is returned for writing to disk and
// replaced. Otherwise the result is nil.
func (w *Writer) appendToChunk(c *CompletedOp) (full []byte) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.currentChunk = appendOpJSON(w.currentChunk, c, c.SentAt.Sub(w.runStart).Nanoseconds(), c.CompletedAt.Sub(w.runStart).Nanoseconds())
	w.operationCount++
	w.latencies.add(c)
	if len(w.currentChunk) < chunkBytes {
		return nil
	}
	full = w.currentChunk
	select {
	case w.currentChunk = <-w.freeChunks:
	default:
		w.currentChunk = make([]byte, 0, chunkBytes+chunkBytes/8)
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
			w.runUnlessFailed(func() error { return writeTo(w.historyFile, chunk) })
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
	return interval.write(w.latencyFile)
}

// runUnlessFailed calls do unless an earlier call failed, and records the first error.
func (w *Writer) runUnlessFailed(do func() error) {
	if w.err != nil {
		return
	}
	if w.err = do(); w.err != nil {
		close(w.writeFailed)
	}
}

func writeTo(f io.Writer, b []byte) error {
	if _, err := f.Write(b); err != nil {
		return fmt.Errorf("write the history: %w", err)
	}
	return nil
}

// Failed returns a channel that is closed on the first write error. Later operations are discarded.
func (w *Writer) Failed() <-chan struct{} { return w.writeFailed }

// Close flushes the remaining operations and writes the trailer. An error means that the history is incomplete. Record
// must not be called afterwards.
func (w *Writer) Close() error {
	w.fullChunks <- w.currentChunk
	close(w.fullChunks)
	w.writeLoopDone.Wait()
	w.runUnlessFailed(w.logLatencies)
	w.runUnlessFailed(w.writeTrailer)
	return errors.Join(w.err, w.historyFile.Close(), w.latencyFile.Close())
}

// writeTrailer syncs all operations to disk, and only then writes the trailer.
func (w *Writer) writeTrailer() error {
	if err := w.historyFile.Sync(); err != nil {
		return fmt.Errorf("sync the history: %w", err)
	}
	line, err := json.Marshal(trailer{OperationCount: &w.operationCount})
	if err != nil {
		return fmt.Errorf("encode the end of the history: %w", err)
	}
	if err := writeTo(w.historyFile, append(line, '\n')); err != nil {
		return err
	}
	return errors.Join(w.historyFile.Sync(), w.latencyFile.Sync())
}
