package importer

import (
	"encoding/json"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"fmt"
	"slices"
	"strings"

	"github.com/pangea-db/pangea/cli/importer/input"
)

// object is a JSON object whose members are sorted by name.
type object []member

// member is a member of an object. Its value keeps its exact text, and is nil for a missing cell.
type member struct {
	name  string
	value json.RawMessage
}

// membersOf returns the members of a JSON object.
func membersOf(value json.RawMessage) (map[string]json.RawMessage, error) {
	if value == nil || value[0] != '{' {
		return nil, fmt.Errorf("%.40s is not a JSON object", value)
	}
	members := map[string]json.RawMessage{}
	return members, input.EachMember(value, func(name string, value json.RawMessage) error {
		if members[name] != nil {
			return fmt.Errorf("the object has two members named %.40q", name)
		}
		members[name] = value
		return nil
	})
}

// objectOf is like membersOf, but sorts the members.
func objectOf(value json.RawMessage) (object, error) {
	members, err := membersOf(value)
	o := make(object, 0, len(members))
	for name, value := range members {
		o = append(o, member{name, value})
	}
	o.sort()
	return o, err
}

func (o object) sort() {
	slices.SortFunc(o, func(a, b member) int { return strings.Compare(a.name, b.name) })
}

func (o object) lookup(name string) (json.RawMessage, bool) {
	i, ok := slices.BinarySearchFunc(o, name, func(m member, name string) int { return strings.Compare(m.name, name) })
	if !ok {
		return nil, false
	}
	return o[i].value, true
}

// get returns the value of a member, or nil if there is none.
func (o object) get(name string) json.RawMessage {
	value, _ := o.lookup(name)
	return value
}

func (o object) names() (names []string) {
	for _, m := range o {
		names = append(names, m.name)
	}
	return names
}

// withoutNulls returns the members that have a value. It does not change o.
func (o object) withoutNulls() object {
	isNull := func(m member) bool { return isMissing(m.value) }
	if !slices.ContainsFunc(o, isNull) {
		return o
	}
	return slices.DeleteFunc(slices.Clone(o), isNull)
}

// isPlain reports whether normalize would keep every value as it is.
func (o object) isPlain() bool {
	return !slices.ContainsFunc(o, func(m member) bool { return !isPlain(m.value) })
}

// encode returns o without spaces. It keeps the text of the values, and adds no optional escapes to the names.
func (o object) encode() json.RawMessage {
	size := len("{}")
	for _, m := range o {
		size += len(m.name) + len(m.value) + len(`"":,`)
	}
	text := append(make([]byte, 0, size), '{')
	for i, m := range o {
		if i > 0 {
			text = append(text, ',')
		}
		switch text = append(input.AppendQuote(text, m.name), ':'); {
		case m.value == nil:
			text = append(text, "null"...)
		case isContainer(m.value):
			text, _ = jsontext.AppendFormat(text, []byte(m.value), jsontext.PreserveRawStrings(true)) // the value has been validated
		default:
			text = append(text, m.value...)
		}
	}
	return append(text, '}')
}

// normalize is like encode, but also removes optional escapes from the values, and refuses duplicate names in them.
func (o object) normalize() (json.RawMessage, error) {
	if o.isPlain() {
		return o.encode(), nil
	}
	members := make(map[string]json.RawMessage, len(o))
	for _, m := range o {
		members[m.name] = m.value
	}
	return jsonv2.Marshal(members, jsonv2.Deterministic(true))
}

// quotedLength returns the size of a name as a JSON string. A valid name has no control characters.
func quotedLength(name string) int {
	return len(`""`) + len(name) + strings.Count(name, `"`) + strings.Count(name, `\`)
}
