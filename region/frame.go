package region

import (
	"bufio"
	"encoding/binary"
	"fmt"
	"io"
)

// A response of GET /log/{origin} is a page of consecutive encoded entries, each prefixed with its length as a varint.
// The page has no terminator.

// WriteFrame writes one encoded log entry to w, prefixed with its length.
func WriteFrame(w io.Writer, payload []byte) error {
	var length [binary.MaxVarintLen64]byte
	if _, err := w.Write(length[:binary.PutUvarint(length[:], uint64(len(payload)))]); err != nil {
		return err
	}
	_, err := w.Write(payload)
	return err
}

// ReadFrame returns the next payload of a page, or io.EOF at the end of the page. A truncated frame yields
// io.ErrUnexpectedEOF rather than ErrCorrupt, because the connection was interrupted and the caller can request the
// rest again.
func ReadFrame(r *bufio.Reader) ([]byte, error) {
	n, err := binary.ReadUvarint(r)
	if err == io.EOF {
		return nil, io.EOF
	}
	if err != nil {
		return nil, fmt.Errorf("read the length of a frame: %w", err)
	}
	if n > 2*MaxEntryBytes {
		return nil, fmt.Errorf("%w: a frame of %d bytes", ErrCorrupt, n)
	}
	payload := make([]byte, n)
	if got, err := io.ReadFull(r, payload); err != nil {
		if err == io.EOF {
			err = io.ErrUnexpectedEOF
		}
		return nil, fmt.Errorf("read a frame: %d of %d bytes: %w", got, n, err)
	}
	return payload, nil
}
