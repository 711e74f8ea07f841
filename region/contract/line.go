package contract

import (
	"bytes"
	"cmp"
	"encoding/json"
	"slices"

	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/region"
)

// ByteOrderMark is ignored at the start of a body, because some Windows editors put it at the start of a file.
const ByteOrderMark = "\ufeff"

// CutLine returns the first line of body that is not blank, without the white space around it, and the rest of body. The
// line is empty if there is none. The functions that take a line expect a non-empty result of CutLine.
func CutLine(body []byte) (line, rest []byte) {
	for len(line) == 0 && len(body) > 0 {
		line, body, _ = bytes.Cut(body, []byte{'\n'})
		line = bytes.TrimSpace(line)
	}
	return line, body
}

// Line is a line of a batch, split into its members. It refers to the memory from which it was parsed.
type Line struct {
	Operation *Operation // nil if the line names none
	members   object
}

// ParseLine validates the JSON of a line, and splits it. After an error the Line is empty.
func ParseLine(scratch *[]byte, text []byte) (Line, error) {
	doc, err := compactLine(scratch, text)
	if err != nil {
		return Line{}, err
	}
	return PeekLine(doc)
}

// PeekOperation returns the same Operation as ParseLine for any line that ParseLine accepts. It is much faster, because it
// validates nothing, and stops at the member "op".
func PeekOperation(text []byte) *Operation {
	for name, value := range objectMembers(text) {
		if string(unquote(name)) == "op" {
			return operationNamed(value)
		}
	}
	return nil
}

// PeekLine likewise splits a line without validating its JSON.
func PeekLine(text []byte) (Line, error) {
	members, err := parseObject(text, lineMembers[:]...)
	return Line{operationNamed(members[0]), members}, err
}

// operationNamed returns the operation that a JSON string names, or nil. An operation that writers may not send must be
// spelled without escapes: routers of 0.4 would not recognize it, and regions rely on a router's check of roles.
func operationNamed(raw []byte) *Operation {
	name := unquote(raw)
	for _, o := range operations {
		if o.Name == string(name) && (o.Role <= RoleWriter || bytes.IndexByte(raw, '\\') < 0) {
			return o
		}
	}
	return nil
}

func compactLine(scratch *[]byte, text []byte) ([]byte, error) {
	doc, err := compactJSON(scratch, text, 1) // A value may be as deep in a line as in a body.
	if err != nil && bytes.Contains(text, []byte("}{")) {
		err = Malformed.WithDetail("Send one JSON object a line. curl -d removes the line ends: use --data-binary.")
	}
	return doc, err
}

// Key returns the key of the line, and reports whether it is a valid name.
func (l *Line) Key() (string, bool) { return unquoteName(l.members[1]) }

// Option returns the string in a member such as "expires", or nil if the member is absent or null.
func (l *Line) Option(member string) *string {
	if raw := l.members[slices.Index(lineMembers[:], member)]; isPresentAndNotNull(raw) {
		return new(string(unquote(raw)))
	}
	return nil
}

// take returns the JSON value of a member, and removes it from the line.
func (l *Line) take(member string) (raw []byte) {
	at := slices.Index(lineMembers[:], member)
	raw, l.members[at] = l.members[at], nil
	return raw
}

// ParseWrite returns the ID and the write of a line, as far as they are known even after an error. The request's headers
// supply the defaults.
func ParseWrite(scratch *[]byte, text []byte, defaults *RecordOptions) (id string, w region.Write, err error) {
	l, err := ParseLine(scratch, text)
	if raw := l.take("id"); err == nil && raw != nil {
		id, err = parseName("id", raw)
	}
	switch {
	case err != nil:
	case len(text) > l.Operation.MaxBytes():
		err = TooLarge.WithDetail("Send at most %d bytes in such a line.", l.Operation.MaxBytes())
	case l.Operation == nil:
		names := operationNames(", ", func(o *Operation) bool { return o.recordClass == 0 && o.Op != region.ReleaseHandle })
		err = Unprocessable.WithDetail(`Send "op" as %s, or the class and .delete or .expire.`, names)
	default:
		expires, ifMatch, ifNoneMatch := l.take("expires"), l.take("if_match"), l.take("if_none_match")
		if w, err = l.write(); err == nil {
			err = parseLineOptions(&w, defaults, expires, ifMatch, ifNoneMatch)
		}
	}
	return id, w, err
}

// write builds the write from the operation, the key and the arguments. It refuses any other member that is left.
func (l *Line) write() (region.Write, error) {
	op, key, arguments := l.take("op"), l.take("key"), object{}
	for i, member := range l.Operation.Members {
		arguments[i] = l.take(member)
	}
	w, err := l.Operation.write(&arguments)
	if slices.ContainsFunc(l.members[:], func(raw []byte) bool { return raw != nil }) {
		return w, Unprocessable.WithDetail("Leave out the members that %s has no use for.", op)
	}
	if w.Key = string(unquote(key)); w.Class() == region.Handle { // Check the normalized name too, because normalization may make it too long.
		err = cmp.Or(CheckKey(region.NormalizeHandleName(w.Key)), err)
	}
	return w, cmp.Or(CheckKey(w.Key), err)
}

// parseLineOptions sets the expiry and the condition of the write w from the JSON members of its line.
func parseLineOptions(w *region.Write, defaults *RecordOptions, expires, ifMatch, ifNoneMatch []byte) (err error) {
	var own RecordOptions
	if isPresentAndNotNull(expires) {
		own.Expiry, err = parseExpiryMember(expires)
	}
	if isPresentAndNotNull(ifMatch) {
		err = cmp.Or(err, own.Condition.Parse(string(unquote(ifMatch)), false))
	}
	if isPresentAndNotNull(ifNoneMatch) {
		err = cmp.Or(err, own.Condition.Parse(string(unquote(ifNoneMatch)), true))
	}
	if !w.Class().Deletable() {
		return cmp.Or(own.CheckClass(w.Class()), err)
	}
	if w.Op != region.DeleteRecord {
		own.Expiry = cmp.Or(own.Expiry, defaults.Expiry)
	}
	if !own.Condition.IsSet() {
		own.Condition = defaults.Condition
	}
	return cmp.Or(err, own.ApplyTo(w))
}

// ParseReadLine parses a line of POST /read.
func ParseReadLine(scratch *[]byte, text []byte) (ref region.Ref, tagQuery *region.TagQuery, err error) {
	doc, err := compactLine(scratch, text)
	if err != nil {
		return ref, nil, err
	}
	in, err := parseObject(doc, "class", "key", "limit", "after", "order", "has")
	if err != nil {
		return ref, nil, err
	}
	class, _ := unquoteName(in[0])
	if region.ClassNamed(class) == 0 {
		return ref, nil, Unprocessable.WithDetail(`Send "class" as one of %v.`, region.Classes())
	}
	key, _ := unquoteName(in[1])
	if err := CheckKey(key); err != nil {
		return ref, nil, err
	}
	if ref = (region.Ref{Class: region.ClassNamed(class), Key: key}); slices.ContainsFunc(in[2:], isPresentAndNotNull) {
		tagQuery, err = parseLineTagQuery(ref.Class, doc)
	}
	return ref, tagQuery, err
}

// parseLineTagQuery parses the members of a line of POST /read that select a part of a set.
func parseLineTagQuery(class region.Class, line []byte) (*region.TagQuery, error) {
	var in struct {
		Limit        json.Number
		After, Order string
		Has          []string
	}
	if class != region.Tags || json.Unmarshal(line, &in) != nil {
		return nil, Unprocessable.WithDetail(`Send "limit" as a number, "after" and "order" as strings, and "has" as an array of strings, and only for the class tags.`)
	}
	return ParseTagQuery(in.Limit.String(), in.After, in.Order, in.Has)
}

// ReadLineFormat returns the format that a region needs for a line of POST /read, without validating the line.
func ReadLineFormat(text []byte) format.Version {
	for name := range objectMembers(text) {
		if slices.Contains(tagParameters, string(unquote(name))) {
			return format.Conditional
		}
	}
	return 0
}
