package input

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"strings"
	"sync/atomic"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/htmlindex"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

const (
	chunkSize     = 64 << 10
	byteOrderMark = "\ufeff"
)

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

// source is a window on the decompressed text of the input.
type source struct {
	text   io.Reader
	unread string // the window
	line   int    // the line on which the window begins
	err    error  // what follows the window: nil for more text, io.EOF, or a failure

	// Both are false while the text has been ASCII and nothing has declared its encoding.
	isUTF8, isWindows1252 bool
}

// open detects the compression of in and, unless it is named, the encoding. It fills the window.
func (s *source) open(in io.Reader, encoding string) error {
	buffered := bufio.NewReaderSize(in, chunkSize)
	head, err := buffered.Peek(512)
	begins := func(magic string) bool { return bytes.HasPrefix(head, []byte(magic)) }
	if begins("\x1f\x8b") {
		unzipped, zipErr := gzip.NewReader(buffered)
		if zipErr != nil {
			return readError(zipErr)
		}
		buffered = bufio.NewReader(unzipped)
		head, err = buffered.Peek(512)
	}
	switch {
	case err != nil && err != io.EOF:
		return readError(err)
	case begins("PK\x03\x04"), begins("\xd0\xcf\x11\xe0"):
		return errors.New("the input is a workbook (xlsx, xls, ods) or a zip archive; save the sheet as CSV, or unpack the archive")
	case begins(byteOrderMark):
		encoding = "utf-8"
	case encoding == "", begins("\xff\xfe"), begins("\xfe\xff"):
		encoding = detectUTF16(head)
	}
	s.text, s.line, s.isUTF8 = buffered, 1, encoding != ""
	if encoding != "" {
		named, err := htmlindex.Get(encoding)
		if err != nil {
			return fmt.Errorf("--encoding %q is unknown; use a name such as utf-8, utf-16le, windows-1252 or shift_jis", encoding)
		}
		if named != unicode.UTF8 { // Its decoder would replace invalid bytes silently.
			s.text = transform.NewReader(buffered, named.NewDecoder())
		}
	}
	s.grow()
	s.unread = strings.TrimLeft(s.unread, byteOrderMark)
	return nil
}

// detectUTF16 names the byte order of UTF-16 by its mark or by the zero bytes of ASCII. It returns "" for other text.
func detectUTF16(head []byte) string {
	var zeros [2]int
	for i, b := range head {
		if b == 0 {
			zeros[i%2]++
		}
	}
	margin := 1 + len(head)/32
	switch {
	case bytes.HasPrefix(head, []byte("\xff\xfe")):
		return "utf-16le"
	case bytes.HasPrefix(head, []byte("\xfe\xff")), zeros[0] > zeros[1]+margin:
		return "utf-16be"
	case zeros[1] > zeros[0]+margin:
		return "utf-16le"
	}
	return ""
}

func readError(err error) error {
	if errors.Is(err, io.ErrUnexpectedEOF) || errors.Is(err, gzip.ErrChecksum) {
		return fmt.Errorf("the gzip data is truncated or damaged (%w); copy the file again", err)
	}
	return fmt.Errorf("cannot read the input: %w", err)
}

// grow extends the window in proportion to its size, so that scanning a long row again and again takes linear time.
func (s *source) grow() {
	more := max(chunkSize, len(s.unread)/2)
	var window strings.Builder
	window.Grow(len(s.unread) + more)
	window.WriteString(s.unread)
	if _, s.err = io.CopyN(&window, s.text, int64(more)); s.err != nil && s.err != io.EOF {
		s.err = readError(s.err)
	}
	s.unread = window.String()
}

// measure returns the length of the next piece of text. It grows the window until the piece is complete or above limit.
func (s *source) measure(length func(string) int, limit int) (int, error) {
	for {
		n := length(s.unread)
		switch {
		case n+1 < len(s.unread), n > limit, s.err == io.EOF: // The window must also hold a CRLF after the piece.
			return n, nil
		case s.err != nil:
			return 0, s.err
		}
		s.grow()
	}
}

// take removes n bytes and a line end after them from the window, and returns the n bytes.
func (s *source) take(n int) string {
	text := s.unread
	s.unread = strings.TrimPrefix(strings.TrimPrefix(text[n:], "\r"), "\n")
	taken := text[:len(text)-len(s.unread)]
	s.line += strings.Count(taken, "\n") + strings.Count(taken, "\r") - strings.Count(taken, "\r\n")
	return text[:n]
}

// takeRow takes n bytes as a row in UTF-8. The first row that is not ASCII decides between UTF-8 and Windows-1252.
func (s *source) takeRow(n int) Row {
	row := Row{Line: s.line}
	row.Raw = strings.Clone(strings.TrimPrefix(s.take(n), byteOrderMark)) // A row must not keep the window alive.
	switch valid := utf8.ValidString(row.Raw); {
	case valid && utf8.RuneCountInString(row.Raw) == len(row.Raw): // ASCII is the same in both.
	case valid && !s.isWindows1252:
		s.isUTF8 = true
	case !valid && !s.isUTF8:
		s.isWindows1252 = true
		row.Raw, row.Err = charmap.Windows1252.NewDecoder().String(row.Raw)
	default:
		row.Raw = strings.ToValidUTF8(row.Raw, "\ufffd")
		row.Err = errors.New("the input mixes UTF-8 with another encoding; correct the row, or name the encoding with --encoding")
	}
	return row
}

// takeLine takes one line as a row. Of a line above limit, it returns only the beginning, with an error in the row.
func (s *source) takeLine(limit int) (Row, error) {
	n, err := s.measure(lineLength, limit)
	if n <= limit {
		return s.takeRow(n), err
	}
	row := Row{Line: s.line, Raw: strings.ToValidUTF8(s.unread[:200], "") + "..."}
	row.Err = fmt.Errorf("the row is longer than the limit of %d MiB", limit>>20)
	for n > 0 {
		s.unread = s.unread[n:]
		n, err = s.measure(lineLength, 0)
	}
	s.take(0)
	return row, err
}

func lineLength(text string) int { return lengthBefore(text, '\n') }

// lengthBefore returns the number of bytes before the first delimiter or line end.
func lengthBefore(text string, delimiter byte) int {
	for i := range len(text) {
		if c := text[i]; c == delimiter || c == '\n' || c == '\r' {
			return i
		}
	}
	return len(text)
}
