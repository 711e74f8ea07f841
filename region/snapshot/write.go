package snapshot

import (
	"encoding/binary"
	"encoding/json"
	"fmt"
	"io"
	"iter"

	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
)

// targetFrameBytes is the size at which a frame of rows is flushed.
const targetFrameBytes = 64 << 10

// Write encodes a snapshot to w, with one call of w.Write per frame. rows must be sorted by state.Row.Compare, and h
// must list every log that the rows refer to. If writing or either iterator fails, a Reader rejects the partial output.
func Write(w io.Writer, h region.SnapshotHeader, rows iter.Seq2[state.Row, error], unappliedEntries iter.Seq2[region.EncodedEntry, error]) error {
	h.MayHaveTexts = h.Format > format.Initial
	about, err := json.Marshal(h)
	if err != nil {
		return fmt.Errorf("encode the header: %w", err)
	}
	out := newFrameWriter(w, max(format.Initial, h.Format))
	if err := out.writeFrame(headerFrame, about); err != nil {
		return fmt.Errorf("send the header: %w", err)
	}
	sent, err := writeRows(out, newRowEncoder(h.Vector().Origins(), h.Format), rows)
	if err != nil {
		return fmt.Errorf("send row %d: %w", sent, err)
	}
	var entries uint64
	for entry, err := range unappliedEntries {
		if err == nil {
			err = out.writeFrame(entryFrame, entry.Payload)
		}
		if err != nil {
			return fmt.Errorf("send waiting entry %d: %w", entries, err)
		}
		entries++
	}
	counts := binary.AppendUvarint(binary.AppendUvarint(nil, sent), entries)
	if err := out.writeFrame(endFrame, counts); err != nil {
		return fmt.Errorf("send the end: %w", err)
	}
	return nil
}

func writeRows(out *frameWriter, e *rowEncoder, from iter.Seq2[state.Row, error]) (n uint64, err error) {
	for row, err := range from {
		if err != nil {
			return n, err
		}
		if row.LifecycleRowName != "" && e.format < format.Deletion { // older formats cannot encode deletion metadata, and are used only if nothing was ever deleted
			continue
		}
		for part := range splitText(row) {
			if err := e.appendRow(&part); err != nil {
				return n, err
			}
			n++
			if len(e.body) < targetFrameBytes {
				continue
			}
			if err := out.writeFrame(rowsFrame, e.body); err != nil {
				return n, err
			}
			e.body, e.lastKey = e.body[:0], ""
		}
	}
	if len(e.body) == 0 {
		return n, nil
	}
	return n, out.writeFrame(rowsFrame, e.body)
}
