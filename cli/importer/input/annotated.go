package input

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"encoding/json/jsontext"
	"fmt"
	"regexp"
	"strconv"
	"time"
	"uuid"
)

// maxAnnotatedDepth limits the nesting of a row with type annotations. MongoDB allows 100 levels, and DynamoDB 32.
const maxAnnotatedDepth = 100

var (
	mongoAnnotation = regexp.MustCompile(`"\$(oid|uuid|date|binary|number(Int|Long|Double|Decimal))"\s*:`)
	// mongoUUID matches the compact form of binary data of the subtype 4.
	mongoUUID  = regexp.MustCompile(`^\{"base64":"([^"]{24})","subType":"0?4"\}$`)
	jsonNumber = regexp.MustCompile(`^-?(0|[1-9]\d*)(\.\d+)?([eE][-+]?\d+)?$`)
)

// annotatedRows turns rows with the type annotations of MongoDB or DynamoDB into plain JSON. Those of DynamoDB, such as
// {"N":"1"}, could also be data, so the first row decides whether the input has them.
type annotatedRows struct {
	read                func() (Row, error)
	notes               *Notes
	decided, isDynamoDB bool
}

func (a *annotatedRows) next() (Row, error) {
	row, err := a.read()
	if err != nil || row.Err != nil {
		return row, err
	}
	noteCopiedJSON(row, a.notes)
	if !a.decided {
		item, err := fromDynamoItem(row.Object)
		a.decided, a.isDynamoDB = true, err == nil && string(item) != "{}"
	}
	const note = "Values of %s were read as plain JSON. To keep them as they are, add --format json."
	if a.isDynamoDB {
		a.notes.Add("format", note, `DynamoDB such as {"S":…}`)
		row.Object, row.Err = fromDynamoItem(row.Object)
	} else if isFromMongo(row.Object) {
		a.notes.Add("format", note, `MongoDB such as {"$oid":…}`)
		row.Object, row.Err = convertMembers(row.Object, 0, fromMongo)
	}
	return row, nil
}

// isFromMongo reports whether a row has annotations, and the member _id, which mongoexport always writes.
func isFromMongo(row json.RawMessage) (hasID bool) {
	if bytes.IndexByte(row, '$') < 0 || !mongoAnnotation.Match(row) {
		return false
	}
	err := EachMember(row, func(name string, _ json.RawMessage) error {
		hasID = hasID || name == "_id"
		return nil
	})
	return hasID && err == nil
}

// convertMembers returns a compact copy of an object or array, in which convert has replaced each value.
func convertMembers(container json.RawMessage, depth int, convert func(json.RawMessage, int) (json.RawMessage, error)) (json.RawMessage, error) {
	if depth > maxAnnotatedDepth {
		return nil, fmt.Errorf("the row is nested more than the limit of %d levels", maxAnnotatedDepth)
	}
	out := []byte{container[0]}
	err := EachMember(container, func(name string, value json.RawMessage) (err error) {
		if container[0] == '{' {
			out = append(append(out, Quote(name)...), ':')
		}
		value, err = convert(value, depth+1)
		out = append(append(out, value...), ',')
		return err
	})
	return append(bytes.TrimSuffix(out, []byte(",")), container[len(container)-1]), err
}

// onlyMember returns the member of an object that has exactly one. For any other value the name is empty.
func onlyMember(object json.RawMessage) (name string, value json.RawMessage) {
	count := 0
	if object[0] != '{' || EachMember(object, func(n string, v json.RawMessage) error {
		name, value, count = n, v, count+1
		return nil
	}) != nil || count != 1 {
		return "", nil
	}
	return name, value
}

// fromMongo converts a value of Extended JSON. A value without a plain form, such as a regular expression, stays.
func fromMongo(value json.RawMessage, depth int) (json.RawMessage, error) {
	if value[0] != '{' && value[0] != '[' {
		return value, nil
	}
	value, err := convertMembers(value, depth, fromMongo)
	if err != nil {
		return nil, err
	}
	switch name, inner := onlyMember(value); name {
	case "$oid", "$uuid":
		if inner[0] == '"' {
			return inner, nil
		}
	case "$numberInt", "$numberLong", "$numberDouble", "$numberDecimal":
		if number, err := unquoteNumber(inner, depth); err == nil {
			return number, nil
		}
	case "$date":
		if ms, err := strconv.ParseInt(string(inner), 10, 64); err == nil {
			return Quote(time.UnixMilli(ms).UTC().Format(time.RFC3339Nano)), nil
		}
		if inner[0] == '"' {
			return inner, nil
		}
	case "$binary":
		if id, err := base64.StdEncoding.DecodeString(mongoUUID.ReplaceAllString(string(inner), "$1")); err == nil && len(id) == 16 {
			return Quote(uuid.UUID(id).String()), nil
		}
	}
	return value, nil
}

// fromDynamoItem converts an item of a scan, or a line of an export to S3, which has the item in the member "Item".
func fromDynamoItem(row json.RawMessage) (json.RawMessage, error) {
	if name, item := onlyMember(row); name == "Item" && item[0] == '{' {
		row = item
	}
	return convertMembers(row, 0, fromDynamo)
}

// fromDynamo converts an attribute value. Sets become arrays, and binary data stays in base64.
func fromDynamo(value json.RawMessage, depth int) (json.RawMessage, error) {
	name, inner := onlyMember(value)
	switch name + " " + string(jsontext.Value(inner).Kind()) {
	case `S "`, `B "`, "BOOL t", "BOOL f", "SS [", "BS [":
		return inner, nil
	case "NULL t":
		return json.RawMessage("null"), nil
	case `N "`:
		return unquoteNumber(inner, depth)
	case "NS [":
		return convertMembers(inner, depth, unquoteNumber)
	case "L [", "M {":
		return convertMembers(inner, depth, fromDynamo)
	}
	return nil, fmt.Errorf("%.40s is not a value of DynamoDB, as those of the first row are; for plain JSON add --format json", value)
}

func unquoteNumber(value json.RawMessage, _ int) (json.RawMessage, error) {
	if number := bytes.Trim(value, `"`); jsonNumber.Match(number) {
		return number, nil
	}
	return nil, fmt.Errorf("%.40s is not a number", value)
}
