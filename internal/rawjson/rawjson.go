// Package rawjson encodes values that contain users' JSON, which regions store and return byte for byte.
package rawjson

import (
	"bytes"
	"encoding/json"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
)

// WriteLine writes value and a newline to the buffer. It encodes as json.Marshal does, but does not escape <, >, &,
// U+2028 or U+2029. A json.Encoder always escapes the last two, even within a json.RawMessage. After an error, the
// buffer is unchanged.
func WriteLine(to *bytes.Buffer, value any) error {
	before := to.Len()
	err := jsonv2.MarshalWrite(to, value, json.DefaultOptionsV1(), jsontext.EscapeForHTML(false), jsontext.EscapeForJS(false))
	if err != nil {
		to.Truncate(before)
		return err
	}
	return to.WriteByte('\n')
}
