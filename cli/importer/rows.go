package importer

import (
	"errors"
	"fmt"

	"github.com/pangea-db/pangea/cli/importer/input"
)

const (
	// maxLeadingBadRows is the number of bad rows after which an import stops if it has had no other row.
	maxLeadingBadRows = 1000
	// These limit the rows that are held back until one has the member of --expires.
	maxHeldRows, maxHeldBytes = 250_000, 32 << 20
)

// recordReader reads the input as records. It decides the form of each column from a sample of the first rows, before it
// returns any of them.
type recordReader struct {
	mapping   *mapping
	keys      *keyIndex
	sample    []input.Row // the rows of the sample that have not been returned yet
	sampleErr error       // the error that ended the sample
	badRows   int
	keepGoing bool // Bad rows do not stop the import, because a row was valid or the user has said so.
}

func newRecordReader(m *mapping, keepGoing bool) (rr *recordReader, err error) {
	rr = &recordReader{mapping: m, keepGoing: keepGoing}
	m.nameCells()
	rr.readSample()
	if err := m.decideColumns(rr.sample); err != nil {
		return nil, err
	}
	for _, column := range m.expires.columns() {
		if !keepGoing && !rr.findMember(column) {
			return nil, fmt.Errorf("no row up to line %d has the member %q of --expires; check its name or, "+
				"if these rows never expire, add --keep-going", rr.sample[len(rr.sample)-1].Line, column)
		}
	}
	rr.keys, err = newKeyIndex()
	return rr, err
}

// readSample reads as many rows as fit in a chunk. Of an idle input it reads at least one.
func (rr *recordReader) readSample() {
	for bytes := 0; len(rr.sample) < maxChunkRows && bytes < maxChunkBytes && rr.sampleErr == nil; {
		if row, err := rr.mapping.reader.Next(); err == nil {
			rr.sample, bytes = append(rr.sample, row), bytes+len(row.Raw)
		} else if err != input.ErrIdle || len(rr.sample) > 0 {
			rr.sampleErr = err
		}
	}
}

// findMember extends the sample until a row has column. It returns false if there are rows, and none has it.
func (rr *recordReader) findMember(column string) bool {
	m := rr.mapping
	for bytes := 0; m.isAbsent(column); {
		if len(rr.sample) >= maxHeldRows || bytes >= maxHeldBytes || rr.sampleErr != nil && rr.sampleErr != input.ErrIdle {
			return false
		}
		var row input.Row
		if row, rr.sampleErr = m.reader.Next(); rr.sampleErr == nil {
			rr.sample, bytes = append(rr.sample, row), bytes+len(row.Raw)
			fields, _ := m.fieldsOf(row) // A bad row is reported when it is imported.
			m.valuesOf(fields)
		}
	}
	return true
}

func (rr *recordReader) nextRow() (row input.Row, err error) {
	switch {
	case len(rr.sample) > 0:
		row, rr.sample[0], rr.sample = rr.sample[0], input.Row{}, rr.sample[1:]
	case rr.sampleErr != nil:
		err, rr.sampleErr = rr.sampleErr, nil
	default:
		return rr.mapping.reader.Next()
	}
	return row, err
}

// fillChunk reads records until c is full. It returns io.EOF at the end of the input, and input.ErrIdle at a pause.
func (rr *recordReader) fillChunk(c *chunk) error {
	for len(c.records) < c.maxRows && c.bytes < maxChunkBytes {
		row, err := rr.nextRow()
		if err != nil {
			return err
		}
		r := &record{line: row.Line, row: row.Raw}
		if r.err = rr.mapping.fill(r, row); r.err == nil {
			r.err = rr.keys.checkUnique(r)
		}
		if err := rr.checkFatal(r); err != nil {
			return err
		}
		// Each field or tag takes memory beyond its text.
		c.records, c.bytes = append(c.records, r), c.bytes+len(row.Raw)+32*(len(r.fields)+len(r.tags))
	}
	return nil
}

// checkFatal returns an error if the import must stop before r.
func (rr *recordReader) checkFatal(r *record) error {
	switch {
	case rr.keys.err != nil:
		return fmt.Errorf("%w: set TMPDIR to a directory with free space", rr.keys.err)
	case errors.Is(r.err, input.ErrMixedMarks): // Earlier rows may have been misread.
		return fmt.Errorf("line %d: %w", r.line, r.err)
	case r.err == nil:
		rr.keepGoing = true
	case rr.badRows == maxLeadingBadRows && !rr.keepGoing:
		return fmt.Errorf("the first %d rows are all bad; correct the flags or, if later rows are valid, add --keep-going", rr.badRows)
	default:
		rr.badRows++
	}
	return nil
}
