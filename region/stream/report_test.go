package stream

import (
	"reflect"
	"testing"
	"time"

	"github.com/pangea-db/pangea/region"
)

// The simulation hands reports over as they are, so only this test notices a field that is not encoded.
func TestReport_KeepsEveryField(t *testing.T) {
	var sent region.Report
	fill(t, reflect.ValueOf(&sent).Elem())
	payload, err := encodeReport(sent, time.Time{})
	if err != nil {
		t.Fatal(err)
	}
	got, err := decodeReport(payload)
	if err != nil {
		t.Fatal(err)
	}
	for field, want := range reflect.ValueOf(sent).Fields() {
		if got := reflect.ValueOf(got).FieldByIndex(field.Index); !reflect.DeepEqual(got.Interface(), want.Interface()) {
			t.Errorf("%s arrives as %+v, want %+v", field.Name, got, want)
		}
	}
}

// fill sets v, and all that it contains, to a value other than zero.
func fill(t *testing.T, v reflect.Value) {
	made := func(of reflect.Type) reflect.Value {
		v := reflect.New(of).Elem()
		fill(t, v)
		return v
	}
	switch kind := v.Kind(); {
	case v.Type() == reflect.TypeFor[time.Time]():
		v.Set(reflect.ValueOf(time.Unix(1e9, 0).UTC()))
	case kind == reflect.Bool:
		v.SetBool(true)
	case kind == reflect.String:
		v.SetString("eu")
	case v.CanInt():
		v.SetInt(2)
	case v.CanUint():
		v.SetUint(2)
	case kind == reflect.Array:
		fill(t, v.Index(0))
	case kind == reflect.Slice:
		v.Set(reflect.Append(v, made(v.Type().Elem())))
	case kind == reflect.Pointer:
		v.Set(made(v.Type().Elem()).Addr())
	case kind == reflect.Map:
		v.Set(reflect.MakeMap(v.Type()))
		v.SetMapIndex(made(v.Type().Key()), made(v.Type().Elem()))
	case kind == reflect.Struct:
		for _, field := range v.Fields() {
			fill(t, field)
		}
	default:
		t.Fatalf("cannot fill a %s", v.Type())
	}
}
