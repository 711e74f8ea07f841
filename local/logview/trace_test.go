package logview

import (
	"bytes"
	"encoding/json"
	"errors"
	"log/slog"
	"strings"
	"testing"
)

const traced = "4bf92f3577b34da6a3ce929d0e0e4736"

// The clock of eu is 5 s behind and in another zone, and us has logged most of the request in one millisecond.
var (
	journalOfEU = `Started pangea-region@eu.service.
time=2026-11-23T15:59:55.040+01:00 level=INFO msg=received region=eu origin=us epoch=1 seq=1000000 peer=us
time=2026-11-23T15:59:55.040+01:00 level=INFO msg=merged region=eu origin=us epoch=1 seq=1000000
time=2026-11-23T15:59:55.041+01:00 level=INFO msg=merged region=eu origin=us epoch=2 seq=1000000
time=2026-11-23T15:59:55.042+01:00 level=INFO msg=merged region=eu origin=ap epoch=1 seq=1000000
time=2026-11-23T15:59:55.043+01:00 level=INFO msg=merged region=eu origin=us epoch=1 seq=100000
`
	journalOfUS = strings.ReplaceAll(`time=2026-11-23T15:00:00.000Z level=INFO msg=requested region=us trace=ID method=PUT route=/profile/{key}
time=2026-11-23T15:00:00.000Z level=INFO msg=shipped region=us origin=us epoch=1 seq=1000000
time=2026-11-23T15:00:00.001Z level=INFO msg=committed region=us trace=0af7651916cd43dd8448eb211c80319c origin=us epoch=1 seq=1000000
time=2026-11-23T15:00:00.001Z level=INFO msg=committed region=us trace=ID origin=us epoch=1 seq=1000000
time=2026-11-23T15:00:00.000Z level=INFO msg=routed region=us router=us trace=ID method=PUT route=/profile/{key} to=us
time=2026-11-23T15:00:00.002Z level=INFO msg=answered region=us router=us trace=ID status=200
time=2026-11-23T15:00:00.002Z level=INFO msg=routed region=us router=us trace=ID method=GET route=/profile/{key} to=us
time=2026-11-23T15:00:00.002Z level=INFO msg=answered region=us trace=ID status=200
time=2026-11-23T15:00:00.003Z level=WARN msg="not of the trace" region=us err=ID
`, "ID", traced)
)

const shown = `router-us routed, region-us requested, region-us committed, region-us shipped, region-eu received, region-eu merged, ` +
	`region-us answered, router-us answered, router-us routed, `

// formats are how a line may come.
var formats = map[string]func(string) string{
	"text":             func(s string) string { return s },
	"journalctl short": func(s string) string { return "Nov 23 15:00:00 host pangea[42]: " + s + "\r" },
	"docker compose":   func(s string) string { return "region-1  | " + s },
	"journalctl json": func(s string) string {
		object, _ := json.Marshal(map[string]string{"__CURSOR": "s=1", "MESSAGE": s})
		return string(object)
	},
	"JSON by kubectl logs --prefix": func(s string) string {
		var out bytes.Buffer
		_ = NewJSON(&out, 0, nil).write(parse("part", s))
		return "[pod/pangea-0/region] " + strings.TrimSpace(out.String())
	},
	"pangea logs -json": func(s string) string {
		var out bytes.Buffer
		_ = NewJSON(&out, 0, nil).write(parse("part", s))
		return strings.TrimSpace(out.String())
	},
	"json with numbers": func(s string) string {
		var out bytes.Buffer
		l := parse("", s)
		for i, a := range l.attrs {
			if a.Key == "seq" || a.Key == "epoch" {
				l.attrs[i] = slog.Any(a.Key, json.Number(a.Value.String()))
			}
		}
		_ = NewJSON(&out, 0, nil).write(l)
		return strings.TrimSpace(out.String())
	},
}

func TestShowTrace_JoinsAndOrdersJournalsOfAnyFormat(t *testing.T) {
	for name, format := range formats {
		var inputs []NamedReader
		for _, journal := range []string{journalOfEU, journalOfUS} {
			text := strings.Repeat("x", maxLineBytes) + strings.SplitAfter(journalOfUS, "\n")[0] // too long
			for l := range strings.Lines(journal) {
				text += format(strings.TrimSuffix(l, "\n")) + "\n"
			}
			inputs = append(inputs, NamedReader{name, strings.NewReader(strings.TrimSuffix(text, "\n"))})
		}
		var out bytes.Buffer
		err, got := New(&out, false, 0, nil).ShowTrace(traced, inputs), ""
		for l := range strings.Lines(out.String()) {
			got += strings.Join(strings.Fields(l)[2:4], " ") + ", "
		}
		if err != nil || got != shown {
			t.Errorf("%s: %v\n%s", name, err, &out)
		}
	}
}

func TestShowTrace_SaysThatThereIsNone(t *testing.T) {
	err := New(t.Output(), false, 0, nil).ShowTrace(traced, []NamedReader{{"eu", strings.NewReader(journalOfEU)}})
	if !errors.Is(err, ErrTraceNotFound) {
		t.Errorf("got %v", err)
	}
}
