package snapshot

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"iter"
	"sync/atomic"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/crdt/wire"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
)

// Reader decodes a snapshot from a stream. The caller must consume all of Rows and then all of UnappliedEntries, once
// each. Only Progress may be called concurrently.
type Reader struct {
	Header region.SnapshotHeader

	frames      frameReader
	originTable []crdt.Origin
	rowsRead    atomic.Int64
	entriesRead uint64
}

// NewReader reads and validates the snapshot's header from r.
func NewReader(r io.Reader) (*Reader, error) {
	s := &Reader{frames: frameReader{r: bufio.NewReaderSize(r, targetFrameBytes)}}
	if err := s.frames.readPreamble(); err != nil {
		return nil, err
	}
	if err := s.frames.readFrame(); err != nil {
		return nil, err
	}
	if s.frames.kind != headerFrame {
		return nil, fmt.Errorf("%w: no header", ErrDamaged)
	}
	if err := json.Unmarshal(s.frames.body, &s.Header); err != nil {
		return nil, fmt.Errorf("%w: decode the header: %w", ErrDamaged, err)
	}
	for log, p := range s.Header.Logs {
		if p.Applied > p.Stored {
			return nil, fmt.Errorf("%w: entry %d of %s was applied, and %d is the last stored", ErrDamaged, p.Applied, log, p.Stored)
		}
	}
	s.Header.Format, s.originTable = s.frames.version, s.Header.Vector().Origins()
	return s, nil
}

// Progress returns the number of rows and bytes read so far.
func (s *Reader) Progress() (rows, bytes int64) { return s.rowsRead.Load(), s.frames.bytesRead.Load() }

// Rows yields the snapshot's rows in the order of state.Row.Compare. It stops at the first error.
func (s *Reader) Rows() iter.Seq2[state.Row, error] {
	return validateTexts(reassembleTexts(s.rawRows()))
}

// rawRows yields the rows as they appear in the stream, where a long text is split into several rows.
func (s *Reader) rawRows() iter.Seq2[state.Row, error] {
	return func(yield func(state.Row, error) bool) {
		if s.frames.kind != headerFrame {
			yield(state.Row{}, errors.New("the rows of a snapshot can be read once"))
			return
		}
		var last state.Row
		for {
			if err := s.frames.readFrame(); err != nil {
				yield(state.Row{}, err)
				return
			}
			if s.frames.kind != rowsFrame || !s.yieldFrameRows(&last, yield) {
				return
			}
		}
	}
}

// yieldFrameRows yields the rows of the current frame. It returns false after an error, or if yield has returned false.
func (s *Reader) yieldFrameRows(previousRow *state.Row, yield func(state.Row, error) bool) bool {
	d := rowDecoder{Reader: wire.NewReader(string(s.frames.body)), originTable: s.originTable, format: s.frames.version}
	for !d.Done() {
		row := d.readRow()
		n := s.rowsRead.Add(1)
		if d.Bad() {
			yield(state.Row{}, fmt.Errorf("%w: row %d", ErrDamaged, n))
			return false
		}
		if order := previousRow.Compare(&row); order > 0 || order == 0 && len(previousRow.Runs) != maxTextRunsPerRow {
			yield(state.Row{}, fmt.Errorf("%w: row %d, %q of %s, comes after %q of %s", ErrDamaged, n, row.Key, row.Class, previousRow.Key, previousRow.Class))
			return false
		}
		*previousRow = row
		if !yield(row, nil) {
			return false
		}
	}
	return true
}

// UnappliedEntries yields the log entries that the sending region had stored but not applied, in order within each log.
// It stops at the first error. If it yields no error, the snapshot was complete.
func (s *Reader) UnappliedEntries() iter.Seq2[*region.Entry, error] {
	return func(yield func(*region.Entry, error) bool) {
		stored := s.Header.Vector()
		for s.frames.kind == entryFrame {
			e, err := s.decodeEntry(stored)
			if !yield(e, err) || err != nil {
				return
			}
			if err := s.frames.readFrame(); err != nil {
				yield(nil, err)
				return
			}
		}
		if err := s.checkComplete(stored); err != nil {
			yield(nil, err)
		}
	}
}

// decodeEntry decodes the current frame as a log entry. The vector stored holds the last entry read from each log;
// decodeEntry checks that the new entry follows without a gap, and advances the vector.
func (s *Reader) decodeEntry(stored crdt.Vector) (*region.Entry, error) {
	e, err := region.Decode(bytes.Clone(s.frames.body))
	if err != nil {
		return nil, fmt.Errorf("waiting entry %d of the snapshot: %w", s.entriesRead+1, err)
	}
	if e.Seq != stored[e.Origin]+1 || e.Seq > s.Header.Logs[e.Origin].Stored {
		return nil, fmt.Errorf("%w: entry %d of %s waits, after %d of %d", ErrDamaged, e.Seq, e.Origin, stored[e.Origin], s.Header.Logs[e.Origin].Stored)
	}
	stored[e.Origin] = e.Seq
	s.entriesRead++
	return e, nil
}

// checkComplete verifies that the current frame is the end frame, and that all rows and entries were received.
func (s *Reader) checkComplete(stored crdt.Vector) error {
	counts := wire.NewReader(string(s.frames.body))
	sent, entries := counts.Uint(), counts.Uint()
	if s.frames.kind != endFrame || !counts.Done() {
		return fmt.Errorf("%w: a frame of kind %d where the end should be", ErrDamaged, s.frames.kind)
	}
	if sent != uint64(s.rowsRead.Load()) || entries != s.entriesRead {
		return fmt.Errorf("%w: %d rows and %d waiting entries of %d and %d", ErrDamaged, s.rowsRead.Load(), s.entriesRead, sent, entries)
	}
	for log, p := range s.Header.Logs {
		if stored[log] != p.Stored {
			return fmt.Errorf("%w: the entries of %s end at %d of %d", ErrDamaged, log, stored[log], p.Stored)
		}
	}
	return s.frames.expectEOF()
}
