package logview

import (
	"bytes"
	"encoding/json"
	"log/slog"
	"strings"
	"testing"
)

// What a part has logged is read as it was meant, and any other line becomes one object of JSON.
func FuzzLine(f *testing.F) {
	f.Add(`time=2030-01-01T00:00:00Z level=WARN msg="a \"b\"" key=c`)
	f.Add("2030-01-01 00:00:00.000 UTC [7] DETAIL:  a\x1b")
	f.Add(`{"time":"2030-01-01T00:00:00Z","level":"warn","message":"a","n":[1e3]}`)
	f.Fuzz(func(t *testing.T, text string) {
		var logged, shown bytes.Buffer
		slog.New(slog.NewTextHandler(&logged, nil)).Warn(text, "key", text)
		l := parse("a", strings.TrimSuffix(logged.String(), "\n"))
		if l.text != text || l.level != slog.LevelWarn || len(l.attrs) != 1 || l.attrs[0].Value.String() != text {
			t.Errorf("%s is read as %+v", &logged, l)
		}
		if err := NewJSON(&shown, 1, nil).write(parse("a", text)); err != nil || !json.Valid(shown.Bytes()) {
			t.Errorf("%q is shown as %s: %v", text, &shown, err)
		}
	})
}
