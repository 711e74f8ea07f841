package input

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strings"

	"golang.org/x/text/encoding/htmlindex"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// hasFirstRow matches text that is long enough to show its format: a line of JSON, or any two lines.
var hasFirstRow = regexp.MustCompile(`\}\r?\n|\S.*\n\s*\S.*\n`)

// open detects the compression of in and, unless it is named, the encoding. It fills the window.
func (s *source) open(in io.Reader, encoding string) error {
	buffered := bufio.NewReader(in)
	head, err := peek(buffered)
	if bytes.HasPrefix(head, []byte("\x1f\x8b")) {
		unzipped, zipErr := gzip.NewReader(buffered)
		if zipErr != nil {
			return readError(zipErr)
		}
		buffered = bufio.NewReader(unzipped)
		head, err = peek(buffered)
	}
	if err != nil && err != io.EOF {
		return readError(err)
	}
	if err := checkSupported(head); err != nil {
		return err
	}
	return s.decode(buffered, head, encoding)
}

// decode fills the window with the text of buffered, which begins with head.
func (s *source) decode(buffered io.Reader, head []byte, encoding string) error {
	begins := func(mark string) bool { return bytes.HasPrefix(head, []byte(mark)) }
	switch {
	case begins(byteOrderMark):
		encoding = "utf-8"
	case encoding == "", begins("\xff\xfe"), begins("\xfe\xff"):
		encoding = detectUTF16(head)
	}
	s.text, s.line, s.isUTF8 = &timedReader{reader: buffered}, 1, encoding != ""
	if encoding != "" {
		named, err := htmlindex.Get(encoding)
		if err != nil {
			return fmt.Errorf("--encoding %q is unknown; use a name such as utf-8, utf-16le, windows-1252 or shift_jis", encoding)
		}
		if named != unicode.UTF8 { // Its decoder would replace invalid bytes silently.
			s.text.reader = transform.NewReader(buffered, named.NewDecoder())
		}
	}
	for s.err == nil && len(s.unread) < chunkSize && !hasFirstRow.MatchString(s.unread) {
		s.grow(detectionWait)
	}
	s.unread = strings.TrimLeft(s.unread, byteOrderMark)
	if s.err != nil && s.err != io.EOF {
		return s.err
	}
	return nil
}

// peek returns up to 512 bytes. It waits only for the first four, because a pipe may not have more for a long time.
func peek(r *bufio.Reader) ([]byte, error) {
	if head, err := r.Peek(4); err != nil {
		return head, err
	}
	return r.Peek(min(512, r.Buffered()))
}

// checkSupported refuses the files of databases and spreadsheets that begin with head, and says how to export their rows.
func checkSupported(head []byte) error {
	const (
		psql    = `export each table with psql -c '\copy TABLE to FILE csv header'`
		sqlite3 = `export each table with sqlite3 -json DATABASE 'select * from TABLE'`
	)
	for _, f := range []struct{ magic, kind, remedy string }{
		{"PK\x03\x04", "a workbook (xlsx, ods) or a zip archive", "save the sheet as CSV, or unpack the archive"},
		{"\xd0\xcf\x11\xe0", "a workbook (xls)", "save the sheet as CSV"},
		{"PGDMP", "an archive of pg_dump", psql},
		{"--\n-- PostgreSQL database", "a script of pg_dump", psql},
		{"PGCOPY\n", "in the binary format of COPY", psql},
		{"SQLite format 3\x00", "an SQLite database", sqlite3},
		{"PRAGMA foreign_keys=", "a dump of SQLite", sqlite3},
		{"\x6d\xe2\x99\x81", "an archive of mongodump", "export each collection with mongoexport"},
		{"$ion_1_0", "Amazon Ion", "export the table as DynamoDB JSON"},
	} {
		if bytes.HasPrefix(bytes.ReplaceAll(head, []byte("\r"), nil), []byte(f.magic)) {
			return fmt.Errorf("the input is %s; %s", f.kind, f.remedy)
		}
	}
	if len(head) > 5 && head[3] == 0 && bytes.HasPrefix(head[5:], []byte("_id\x00")) {
		return errors.New("the input is BSON; convert it with bsondump, or export the collection with mongoexport")
	}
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
