package rawjson_test

import (
	"bytes"
	"encoding/json"
	"strings"
	"testing"

	"github.com/pangea-db/pangea/internal/rawjson"
)

func TestWriteLine_KeepsTheBytesOfARawValue(t *testing.T) {
	const raw = "{\"b\":\"<&>\u2028\u2029\\u00e9\\/\",\"a\":1.50e0}"
	out := bytes.NewBufferString("first\n")
	err := rawjson.WriteLine(out, map[string]any{"value": json.RawMessage(raw), "nil": []int(nil)})
	if want := "first\n" + `{"nil":null,"value":` + raw + "}\n"; err != nil || out.String() != want {
		t.Errorf("got %+q, %v, want %+q", out, err, want)
	}
}

func TestWriteLine_WritesNothingAfterAnError(t *testing.T) {
	out := bytes.NewBufferString("first\n")
	err := rawjson.WriteLine(out, []any{strings.Repeat("a", 1<<16), json.RawMessage("{")})
	if err == nil || out.String() != "first\n" {
		t.Errorf("got %.20q, %v, want an error and an unchanged buffer", out, err)
	}
}
