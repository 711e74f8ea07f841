package openapitest

import (
	"encoding"
	"encoding/json"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/getkin/kin-openapi/openapi3"
	"github.com/google/go-cmp/cmp"
)

// CheckType fails the test unless the named schema has exactly the members and types of the JSON encoding of v's type,
// at every depth.
func (d *Description) CheckType(t testing.TB, schema string, v any) {
	t.Helper()
	if diff := cmp.Diff(shapeOfSchema(d.schema(t, schema)), shapeOfType(reflect.TypeOf(v))); diff != "" {
		t.Errorf("%s in openapi.yaml and in Go (-file +code):\n%s", schema, diff)
	}
}

// These types describe the shape of a JSON value: an array, an object, or a nullable value. The name of an optional
// member ends in "?", and "*" stands for any key of a map.
type (
	arrayShape    []any
	objectShape   map[string]any
	nullableShape []any
)

func shapeOfSchema(s *openapi3.Schema) any {
	var is any
	switch {
	case s.Type.IsEmpty():
		return "anything"
	case s.Type.Includes("array"):
		is = arrayShape{shapeOfSchema(s.Items.Value)}
	case s.AdditionalProperties.Schema != nil:
		is = objectShape{"*": shapeOfSchema(s.AdditionalProperties.Schema.Value)}
	case s.Type.Includes("object"):
		all := objectShape{}
		for name, property := range s.Properties {
			all[markIfOptional(name, !slices.Contains(s.Required, name))] = shapeOfSchema(property.Value)
		}
		is = all
	default:
		is = s.Type.Slice()[0]
	}
	if s.Type.IncludesNull() {
		return nullableShape{is}
	}
	return is
}

func markIfOptional(name string, is bool) string {
	if is {
		return name + "?"
	}
	return name
}

func shapeOfType(t reflect.Type) any {
	switch kind := t.Kind(); {
	case kind == reflect.Pointer:
		return nullableShape{shapeOfType(t.Elem())}
	case t == reflect.TypeFor[json.RawMessage]():
		return "anything"
	case kind == reflect.String || t.Implements(reflect.TypeFor[encoding.TextMarshaler]()):
		return "string"
	case kind == reflect.Bool:
		return "boolean"
	case kind == reflect.Float64:
		return "number"
	case kind == reflect.Slice:
		return arrayShape{shapeOfType(t.Elem())}
	case kind == reflect.Map:
		return objectShape{"*": shapeOfType(t.Elem())}
	case kind == reflect.Struct:
		return shapeOfStruct(t)
	}
	return "integer"
}

func shapeOfStruct(t reflect.Type) objectShape {
	all := objectShape{}
	for field := range t.Fields() {
		name, options, _ := strings.Cut(field.Tag.Get("json"), ",")
		omitted, is := strings.Contains(options, "omit"), field.Type
		if omitted && is.Kind() == reflect.Pointer {
			is = is.Elem() // a nil pointer is omitted, not encoded as null
		}
		if options == "string" {
			is = reflect.TypeFor[string]()
		}
		all[markIfOptional(name, omitted)] = shapeOfType(is)
	}
	return all
}
