package index

import (
	"bytes"
	"cmp"
	"encoding/json/jsontext"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// These are the types of fields, as topology.yaml spells them.
const textType, numberType, boolType = "text", "number", "bool"

// Field is an indexed value of a record. It is a text unless Numeric or Boolean is set.
type Field struct {
	Name    string `json:"name"` // the top-level member of a profile, or the field of prefs, that is or contains the value
	Numeric bool   `json:"numeric"`
	Boolean bool   `json:"boolean,omitempty"`
	// Pointer is the path from the record to the value, if the definition gives one. Its first token is Name.
	Pointer jsontext.Pointer `json:"pointer,omitempty"`
}

func parseFields(by []string) (fields []Field, err error) {
	if len(by) == 0 || len(by) > MaxFields {
		return nil, fmt.Errorf(`by must list 1 to %d fields, as in [country, "created:number"]`, MaxFields)
	}
	for _, spelled := range by {
		name, kind := spelled, textType
		if before, after, found := strings.CutLast(spelled, ":"); found {
			name, kind = before, strings.TrimSpace(after)
		}
		switch {
		case kind != textType && kind != numberType && kind != boolType:
			return nil, fmt.Errorf("by has the unknown type %q: write %q, %q, or %q if the colon is part of the name", kind, name+":number", name+":bool", spelled+":text")
		case name == "" || !isPlainText(name):
			return nil, fmt.Errorf("by has the field %q, but a name must have 1 to %d bytes and no control characters; put one that looks like a number in quotes", name, maxNameBytes)
		case slices.ContainsFunc(fields, func(f Field) bool { return f.Name == name }):
			return nil, fmt.Errorf("by lists %q twice", name)
		}
		fields = append(fields, Field{Name: name, Numeric: kind == numberType, Boolean: kind == boolType})
	}
	return fields, nil
}

// asPointer returns f with its name read as a JSON Pointer (RFC 6901).
func (f Field) asPointer() (Field, error) {
	f.Pointer = jsontext.Pointer(f.Name)
	if f.Name = slices.Collect(f.Pointer.Tokens())[0]; f.Name == "" || !f.Pointer.IsValid() {
		return f, fmt.Errorf(`by has the field %q, but a pointer begins with a slash and a name, as in "/address/city"; within a name, write ~0 for ~ and ~1 for /`, f.Pointer)
	}
	return f, nil
}

// spelling returns the field as "by" lists it, without its type.
func (f Field) spelling() string { return cmp.Or(string(f.Pointer), f.Name) }

func (f Field) typeName() string {
	switch {
	case f.Numeric:
		return numberType
	case f.Boolean:
		return boolType
	}
	return textType
}

// valueIn returns the JSON value of f, given that of the member f.Name. It returns "" if there is none.
func (f Field) valueIn(member string) string {
	depth := 0
	for token := range f.Pointer.Tokens() {
		if depth++; depth > 1 {
			member = childValue(member, token)
		}
	}
	return strings.TrimSpace(member)
}

// childValue returns the last child of a JSON value that has the given name, or "" if there is none.
func childValue(parent, wanted string) (found string) {
	forEachChild(parent, func(name string, value jsontext.Value) {
		if name == wanted {
			found = string(value)
		}
	})
	return found
}

// forEachChild visits the members of a JSON object, or the elements of an array, whose names are their positions.
func forEachChild(parent string, visit func(name string, value jsontext.Value)) {
	in := jsontext.NewDecoder(bytes.NewBufferString(parent), jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true))
	kind := in.PeekKind()
	_, err := in.ReadToken()
	for i := 0; err == nil; i++ {
		var name string
		switch next := in.PeekKind(); {
		case kind == '{' && next == '"':
			token, _ := in.ReadToken() // After an error, ReadValue fails too.
			name = token.String()
		case kind == '[' && next != ']':
			name = strconv.Itoa(i)
		default:
			return
		}
		var value jsontext.Value
		value, err = in.ReadValue()
		visit(name, value)
	}
}
