package conformance

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
)

// object is a decoded JSON object.
type object = map[string]any

// table is the content of scenarios.json. README.md explains the members of these types.
type table struct {
	Topology  json.RawMessage
	Scenarios []scenario
}

type scenario struct {
	Name  string
	Slow  bool
	TLS   bool
	Steps []step
}

type step struct {
	Note    string
	Pangea  string
	SleepMS int `json:"sleep_ms"`
	Fault   *fault
	Connect []string
	Direct  bool
	Call    string
	With    object

	Repeat     int
	Eventually bool
	Save       map[string]string

	Want        any
	Error       string
	Line        int
	WantSession string `json:"want_session"`
	WantChanges []any  `json:"want_changes"`
	Sent        map[string]int
	SentNoWait  map[string]int `json:"sent_no_wait"`
	Stale       bool
	WasReset    bool  `json:"was_reset"`
	MinMS       int64 `json:"min_ms"`
	MaxMS       int64 `json:"max_ms"`
}

func loadTable(t *testing.T) (all table) {
	t.Helper()
	text, err := os.ReadFile("../scenarios.json")
	if err != nil {
		t.Fatal(err)
	}
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.DisallowUnknownFields() // A misspelled expectation must not pass.
	if err := decoder.Decode(&all); err != nil {
		t.Fatalf("scenarios.json: %v", err)
	}
	return all
}

// variables holds the values of the ${names} in a scenario.
type variables map[string]string

// expand returns a copy of a JSON value with its variables replaced and its "each" elements written out.
func (v variables) expand(value any) any {
	switch value := value.(type) {
	case string:
		return v.expandText(value)
	case object:
		expanded := object{}
		for name, member := range value {
			expanded[name] = v.expand(member)
		}
		return expanded
	case []any:
		expanded := []any{}
		for _, element := range value {
			expanded = append(expanded, v.expandElement(element)...)
		}
		return expanded
	}
	return value
}

func (v variables) expandText(text string) string {
	return os.Expand(text, func(name string) string {
		value, ok := v[name]
		if !ok {
			return "${" + name + "}"
		}
		return value
	})
}

func (v variables) expandElement(element any) (expanded []any) {
	loop, _ := element.(object)
	if template, ok := loop["each_driver"]; ok {
		return slices.Repeat(v.expandElement(template), len(strings.Fields(v["drivers"])))
	}
	template, ok := loop["each"]
	if !ok {
		return []any{v.expand(element)}
	}
	from, to := loop["from"].(float64), loop["to"].(float64)
	inner := maps.Clone(v)
	for i := min(from, to); i <= max(from, to); i++ {
		inner["i"] = fmt.Sprintf("%04.0f", i)
		expanded = append(expanded, inner.expand(template))
	}
	if from > to {
		slices.Reverse(expanded)
	}
	return expanded
}

// matches compares two JSON values. Objects may have additional members, except within a record's value, and except
// for an error.
func matches(got, want any) bool {
	switch want := want.(type) {
	case object:
		got, ok := got.(object)
		for name, member := range want {
			ok = ok && matches(got[name], member) && (name != "value" || encode(got[name]) == encode(member))
		}
		return ok && got["error"] == want["error"]
	case []any:
		got, ok := got.([]any)
		return ok && slices.EqualFunc(got, want, matches)
	}
	return got == want
}

func encode(value any) string {
	text, err := json.Marshal(value)
	if err != nil {
		panic(err)
	}
	return string(text)
}
