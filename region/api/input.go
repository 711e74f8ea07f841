package api

import (
	"bytes"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/pangea-db/pangea/region"
)

// rawJSONFields holds the raw JSON values of an object's members, in the order of the names passed to parseObject. An
// absent member is nil.
type rawJSONFields [numBatchFields][]byte

// take returns the JSON value at the given index, and clears it to mark it as used.
func (v *rawJSONFields) take(at int) (raw []byte) {
	raw, v[at] = v[at], nil
	return raw
}

// parseObject returns the values of the named members of doc, which is compact JSON. It fails if doc is not an object
// or has any other member.
func parseObject(doc []byte, names ...string) (found rawJSONFields, err error) {
	if doc[0] != '{' {
		return found, problemUnprocessable.withDetail("Send a JSON object.")
	}
	for raw, value := range objectMembers(doc) {
		name := raw[1 : len(raw)-1]
		if bytes.IndexByte(name, '\\') >= 0 { // Decode escapes in the member name: "\u0062y" means "by".
			s, _ := unquoteName(raw)
			name = []byte(s)
		}
		at := slices.Index(names, string(name))
		if at < 0 {
			return found, problemUnprocessable.withDetail("Leave out the member %.64s: it has no meaning here.", raw)
		}
		found[at] = value
	}
	return found, nil
}

// parseBodyObject parses the request body as a JSON object that has only the named members.
func (c *httpCall) parseBodyObject(names ...string) (found rawJSONFields, err error) {
	if c.compactBody, err = compactJSON(c.compactBody, c.body); err != nil {
		return found, err
	}
	return parseObject(c.compactBody, names...)
}

// parseAmountBody parses an optional JSON request body whose only member is "by", the amount to add or subtract.
func (c *httpCall) parseAmountBody() (rawJSONFields, error) {
	if len(bytes.TrimSpace(c.body)) == 0 {
		return rawJSONFields{}, nil
	}
	return c.parseBodyObject("by")
}

// parseNameFromBody parses a JSON request body with a single string member, such as a tag, and checks the string with
// isValidName.
func (c *httpCall) parseNameFromBody(member string) (name string, err error) {
	found, err := c.parseBodyObject(member)
	if err != nil {
		return "", err
	}
	return parseName(member, found[0])
}

// parseName decodes a JSON string and checks it with isValidName. member labels the string in the error message.
func parseName(member string, raw []byte) (string, error) {
	s, ok := unquoteName(raw)
	if !ok {
		return "", problemUnprocessable.withDetail("Send %q as a string of 1 to %d bytes of UTF-8 without control characters.", member, maxNameBytes)
	}
	return s, nil
}

// parseAmount parses the member "by", a positive integer that defaults to 1.
func parseAmount(raw []byte) (int64, error) {
	if raw == nil {
		return 1, nil
	}
	n, ok := parseInteger(raw)
	if !ok || n < 1 {
		return 0, problemUnprocessable.withDetail(`Send "by" as an integer from 1 to 2^63-1.`)
	}
	return n, nil
}

func parseInteger(raw []byte) (n int64, ok bool) {
	n, err := strconv.ParseInt(string(raw), 10, 64)
	if f, e := strconv.ParseFloat(string(raw), 64); err != nil && e == nil && f == math.Trunc(f) && math.Abs(f) < 1<<53 {
		n, err = int64(f), nil // Many JSON encoders write 2 as 2.0.
	}
	return n, err == nil
}

// maxPatchFields limits the number of fields in a JSON merge patch, so that the whole patch fits into one log entry.
const maxPatchFields = 1000

// parsePatch parses a one-level JSON merge patch, in which null removes a field.
func parsePatch(object []byte) ([]region.Field, error) {
	if len(object) == 0 || object[0] != '{' {
		return nil, problemUnprocessable.withDetail("Send a JSON object with the fields to change; null removes one.")
	}
	fields := make([]region.Field, 0, 32) // This stays on the stack, and the result is a copy of the exact size.
	for raw, value := range objectMembers(object) {
		name, ok := unquoteName(raw)
		if !ok {
			return nil, problemUnprocessable.withDetail("Name fields with 1 to %d bytes of UTF-8 without control characters, unlike %.64s.", maxNameBytes, raw)
		}
		if len(fields) == maxPatchFields {
			return nil, problemUnprocessable.withDetail("Change at most %d fields at once.", maxPatchFields)
		}
		fields = append(fields, newPatchField(name, value))
	}
	return append([]region.Field{}, fields...), nil
}

// newPatchField converts one member of a merge patch to a region.Field.
func newPatchField(name string, value []byte) region.Field {
	if string(value) == "null" {
		return region.Field{Name: name, Null: true}
	}
	return region.Field{Name: name, Value: string(value)}
}

// isMergePatch reports whether contentType denotes an RFC 7396 merge patch.
func isMergePatch(contentType []byte) bool {
	media, _, _ := bytes.Cut(contentType, []byte{';'})
	return bytes.EqualFold(bytes.TrimSpace(media), []byte("application/merge-patch+json"))
}

// checkShallowPatch rejects a merge patch that would have to be merged more than one level deep.
func checkShallowPatch(fields []region.Field) error {
	for _, f := range fields {
		if strings.HasPrefix(f.Value, "{") {
			return problemUnprocessable.withDetail("Fields merge one level deep: send the whole field %.64q as application/json.", f.Name)
		}
	}
	return nil
}
