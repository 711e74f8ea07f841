package input

import (
	"cmp"
	"encoding/json"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strings"
)

const (
	maxEnvelopeDepth  = 8
	maxEnvelopeArrays = 10
)

// nextPage matches the members with which DynamoDB and its command line mark an incomplete scan.
var nextPage = regexp.MustCompile(`"(LastEvaluatedKey|NextToken)"\s*:\s*["{]`)

// envelopeSearch looks for the rows in an envelope, which is an object such as {"count":2,"users":[…]}.
type envelopeSearch struct {
	decoder *jsontext.Decoder
	options Options
	isRow   bool     // The object has the member that identifies a row, and so is no envelope.
	isCut   bool     // The text ends within the object.
	paths   []string // the arrays that may have the rows
	offset  int      // where the last of these arrays begins
}

func searchEnvelope(text string, options Options) *envelopeSearch {
	decoder := jsontext.NewDecoder(strings.NewReader(text), jsontext.AllowInvalidUTF8(true), jsontext.AllowDuplicateNames(true))
	s := &envelopeSearch{decoder: decoder, options: options}
	if decoder.PeekKind() == '{' {
		s.isCut = errors.Is(s.visit(""), io.ErrUnexpectedEOF) // Other errors are reported when the rows are read.
	}
	return s
}

// visit reads the next value, which has the given path.
func (s *envelopeSearch) visit(path string) error {
	d := s.decoder
	if s.options.Rows == "" { // A line of a DynamoDB export has its members in "Item".
		s.isRow = s.isRow || index([]string{path, strings.TrimPrefix(path, "Item.")}, s.options.Columns[0]) >= 0
	}
	kind := d.PeekKind()
	if kind != '{' && kind != '[' || d.StackDepth() > maxEnvelopeDepth {
		return d.SkipValue()
	}
	_, err := d.ReadToken()
	if offset := int(d.InputOffset()) - 1; kind == '[' && s.mayHaveRows(path) && len(s.paths) < maxEnvelopeArrays {
		s.paths, s.offset = append(s.paths, path), offset
	}
	for err == nil && d.PeekKind() != '}' && d.PeekKind() != ']' {
		var name jsontext.Token
		if kind == '[' {
			err = d.SkipValue()
		} else if name, err = d.ReadToken(); err == nil {
			err = s.visit(strings.TrimPrefix(fmt.Sprintf("%s.%.256s", path, name), "."))
		}
	}
	if err == nil {
		_, err = d.ReadToken()
	}
	return err
}

// mayHaveRows reports whether the array that has just begun is the one that the options name, or else has objects.
func (s *envelopeSearch) mayHaveRows(path string) bool {
	if s.options.Rows != "" {
		return Fold(path) == Fold(s.options.Rows)
	}
	return s.decoder.PeekKind() == '{' && !strings.HasSuffix(path, ".L") // A list of DynamoDB is a value.
}

// enterEnvelope advances to the array of rows if the input is one object that is not a row itself.
func (d *document) enterEnvelope(options Options) error {
	if options.Rows == "" && len(options.Columns) == 0 {
		return nil
	}
	if s := searchEnvelope(d.unread, options); options.Rows == "" && s.paths == nil && (s.isRow || !s.isCut) {
		return nil
	}
	start := max(0, strings.IndexByte(d.unread, '{'))
	end, err := d.await(func(text string) int { return start + objectLength(text[start:]) }, MaxJSONRow)
	if err != nil {
		return err
	}
	s := searchEnvelope(d.unread, options)
	switch hasMore := end < len(d.unread) && strings.TrimSpace(d.unread[end:]) != ""; {
	case options.Rows == "" && (hasMore || s.paths == nil):
		return nil
	case s.isRow:
		d.notes.Add("rows", "The first object was read as one row. If the rows are in its array, add --rows %.40q.", s.paths[0])
		return nil
	case s.paths == nil:
		return fmt.Errorf("the input is not an object with the array %q in its first %d MiB; check --rows", options.Rows, MaxJSONRow>>20)
	case len(s.paths) > 1:
		return fmt.Errorf("the input has the arrays %.40q; name the one to import with --rows", s.paths)
	case options.Rows == "":
		d.notes.Add("rows", "The rows were read from the array %.40q. All other members were skipped.", s.paths[0])
	}
	d.envelope = strings.Clone(d.take(s.offset))
	return nil
}

// leaveEnvelope returns io.EOF if the rest of the input completes the envelope. closing has the end of the array.
func (d *document) leaveEnvelope(closing string) error {
	n, err := d.await(func(text string) int { return len(text) }, MaxJSONRow)
	_, after, _ := strings.Cut(closing, "]")
	if err == nil && (n > MaxJSONRow || !json.Valid([]byte(d.envelope+"[]"+after+d.unread))) {
		return fmt.Errorf("line %d: what follows the rows is truncated, is another object, or exceeds %d MiB; "+
			"extract the rows, for example with jq -c '.users[]'", d.line, MaxJSONRow>>20)
	}
	if nextPage.MatchString(after + d.unread) {
		d.notes.Add("page", "The input is only one page of a scan, because it has LastEvaluatedKey or NextToken. Import the other pages too.")
	}
	return cmp.Or(err, io.EOF)
}
