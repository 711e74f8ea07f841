package index

import (
	"encoding/json/jsontext"
	"fmt"
	"strings"

	"github.com/pangea-db/pangea/region"
)

// WhyLeftOut returns why a record with the prefix of the index has no entry, and what to do about it. Both are "" if it
// should have one. They contain neither the record's key nor its values, which may be personal data.
func (d Definition) WhyLeftOut(record region.Item) (reason, remedy string) {
	if !d.Covers(record.Key) {
		return fmt.Sprintf("its key does not end with %q", d.Suffix), "If records with that suffix should exist by now, check the definition in topology.yaml."
	}
	if !d.HasNamedFields() {
		return "", ""
	}
	for i, field := range d.Fields {
		value := field.valueIn(d.memberOf(record, i))
		if _, ok := field.appendValue(nil, value); !ok {
			return field.explainMismatch(value)
		}
	}
	return "", ""
}

// memberOf returns the JSON value of d.Fields[i].Name in a profile or prefs record, or "" if there is none.
func (d Definition) memberOf(record region.Item, i int) string {
	for _, member := range record.Members {
		if d.Class == region.Profile {
			return d.profileMembers(member.Value)[i]
		}
		if member.Name == d.Fields[i].Name {
			return member.Value
		}
	}
	return ""
}

// explainMismatch is WhyLeftOut for a JSON value that f cannot index.
func (f Field) explainMismatch(value string) (reason, remedy string) {
	const usePointers = `To index a nested value, write it like "/address/city" in topology.yaml, and add pointers: true.`
	name, found := f.spelling(), ""
	switch jsontext.Value(value).Kind() {
	case '"':
		found = textType
	case '0':
		found = numberType
	case 't', 'f':
		found = boolType
	case '{', '[':
		return fmt.Sprintf("its field %q is an object or array", name), usePointers
	default:
		remedy = "If records with that field should exist by now, check the definition in topology.yaml."
		if f.Pointer == "" && strings.ContainsAny(name, "./") {
			remedy = usePointers
		}
		return fmt.Sprintf("its field %q is missing or null", name), remedy
	}
	if found == f.typeName() {
		return fmt.Sprintf("its field %q has an exponent beyond ±%d", name, maxExponent), "Store a number within that range."
	}
	return fmt.Sprintf("its field %q has the type %s, not %s", name, found, f.typeName()),
		fmt.Sprintf("Write %q in topology.yaml, or change the records.", name+":"+found)
}
