package snapshot

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"sync/atomic"

	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/region"
)

// magic is the start of every snapshot, and is followed by the format version. The sender uses the oldest possible
// version, because a request does not state which versions the receiver reads.
const magic = "pangea snapshot"

// Errors of a Reader. A truncated stream yields io.ErrUnexpectedEOF.
var (
	ErrDamaged     = errors.New("snapshot is damaged")
	ErrNewerFormat = errors.New("snapshot has a newer format: upgrade this region")
)

// frameKind is the type of a frame's content.
type frameKind byte

const (
	headerFrame frameKind = iota + 1
	rowsFrame
	entryFrame
	endFrame
)

const (
	// maxFrameBytes limits the allocation that a corrupt length can cause. Rows and entries are much smaller.
	maxFrameBytes    = 4 * region.MaxEntryBytes
	framePrefixBytes = 5 // 4 bytes of length and 1 byte of kind
)

// frameWriter writes checksummed frames, each with a single call of Write.
type frameWriter struct {
	w            io.Writer
	lastChecksum region.Checksum // the checksum of the previous frame
	buf          []byte
}

// newFrameWriter starts a stream. The magic string and the version are buffered, and written with the first frame.
func newFrameWriter(w io.Writer, version format.Version) *frameWriter {
	return &frameWriter{w: w, buf: append([]byte(magic), byte(version))}
}

func (s *frameWriter) writeFrame(k frameKind, body []byte) error {
	if len(body) > maxFrameBytes {
		return fmt.Errorf("a frame of %d bytes: the limit is %d", len(body), maxFrameBytes)
	}
	s.buf = binary.BigEndian.AppendUint32(s.buf, uint32(len(body)))
	begin := len(s.buf)
	s.buf = append(append(s.buf, byte(k)), body...)
	s.lastChecksum = s.lastChecksum.Next(s.buf[begin:])
	s.buf = append(s.buf, s.lastChecksum[:]...)
	_, err := s.w.Write(s.buf)
	s.buf = s.buf[:0]
	return err
}

// frameReader reads one frame at a time.
type frameReader struct {
	r            *bufio.Reader
	lastChecksum region.Checksum // the checksum of the last frame read
	buf          []byte
	bytesRead    atomic.Int64 // the number of bytes read so far
	version      format.Version

	// kind and body describe the last frame read. body is valid until the next frame is read.
	kind frameKind
	body []byte
}

func (s *frameReader) readPreamble() error {
	var start [len(magic) + 1]byte
	if err := s.readFull(start[:]); err != nil {
		return err
	}
	if string(start[:len(magic)]) != magic || start[len(magic)] == 0 {
		return fmt.Errorf("%w: wrong magic", ErrDamaged)
	}
	s.version = format.Version(start[len(magic)])
	if s.version > format.Newest {
		return fmt.Errorf("%w: version %d, this build reads %d", ErrNewerFormat, s.version, format.Newest)
	}
	return nil
}

func (s *frameReader) readFrame() error {
	var start [framePrefixBytes]byte
	if err := s.readFull(start[:]); err != nil {
		return err
	}
	size := int(binary.BigEndian.Uint32(start[:]))
	if size > maxFrameBytes {
		return fmt.Errorf("%w: a frame of %d bytes", ErrDamaged, size)
	}
	whole := 1 + size + len(s.lastChecksum)
	if whole > cap(s.buf) {
		s.buf = make([]byte, whole)
	}
	frame := s.buf[:whole]
	frame[0] = start[framePrefixBytes-1]
	if err := s.readFull(frame[1:]); err != nil {
		return err
	}
	if s.lastChecksum = s.lastChecksum.Next(frame[:1+size]); s.lastChecksum != region.Checksum(frame[1+size:]) {
		return fmt.Errorf("%w: wrong checksum of a frame before byte %d", ErrDamaged, s.bytesRead.Load())
	}
	s.kind, s.body = frameKind(frame[0]), frame[1:1+size]
	return nil
}

func (s *frameReader) readFull(b []byte) error {
	n, err := io.ReadFull(s.r, b)
	s.bytesRead.Add(int64(n))
	if err == io.EOF {
		err = io.ErrUnexpectedEOF
	}
	if err != nil {
		return fmt.Errorf("read the snapshot after byte %d: %w", s.bytesRead.Load(), err)
	}
	return nil
}

// expectEOF returns an error unless the stream has ended.
func (s *frameReader) expectEOF() error {
	switch _, err := s.r.ReadByte(); err {
	case io.EOF:
		return nil
	case nil:
		return fmt.Errorf("%w: data after the end", ErrDamaged)
	default:
		return fmt.Errorf("read the snapshot after byte %d: %w", s.bytesRead.Load(), err)
	}
}
