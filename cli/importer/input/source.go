package input

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"time"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"
)

const (
	chunkSize     = 64 << 10
	byteOrderMark = "\ufeff"
)

// source is a window on the decompressed text of the input.
type source struct {
	text   *timedReader
	unread string // the window
	line   int    // the line on which the window begins
	err    error  // what follows the window: nil for more text, io.EOF, or a failure
	idle   bool   // The last attempt to grow the window timed out, and no ErrIdle has reported that.

	// Both are false while the text has been ASCII and nothing has declared its encoding.
	isUTF8, isWindows1252 bool
}

// grow extends the window in proportion to its size, so that scanning a long row again and again takes linear time.
func (s *source) grow(wait time.Duration) {
	more := max(chunkSize, len(s.unread)/2)
	var window strings.Builder
	window.Grow(len(s.unread) + more)
	window.WriteString(s.unread)
	switch err := s.text.copyTo(&window, more, wait); err {
	case nil, io.EOF:
		s.err, s.idle = err, false
	case ErrIdle:
		s.idle = true
	default:
		s.err = readError(err)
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
		case n < len(s.unread) && s.unread[n] == '\n':
			return n, nil
		case s.err != nil:
			return 0, s.err
		case s.idle:
			s.idle = false
			return 0, ErrIdle
		}
		s.grow(idleWait)
	}
}

// await is like measure, but waits for an idle input.
func (s *source) await(length func(string) int, limit int) (int, error) {
	for {
		if n, err := s.measure(length, limit); err != ErrIdle {
			return n, err
		}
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
	if err != nil {
		return Row{}, err
	}
	if n <= limit {
		return s.takeRow(n), nil
	}
	row := Row{Line: s.line, Raw: strings.ToValidUTF8(s.unread[:200], "") + "..."}
	row.Err = fmt.Errorf("the row is longer than the limit of %d MiB", limit>>20)
	for n > 0 {
		s.unread = s.unread[n:]
		n, err = s.await(lineLength, 0)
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
