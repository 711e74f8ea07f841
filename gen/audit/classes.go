package audit

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/pangea-db/pangea/gen/workload"
)

// rules are what the judge knows of a class. Handles have no cells: see judgeHandles.
type rules struct {
	property string                                 // under which faults of the final state are reported
	split    func(*cells, *operation)               // adds a write to the cells that it changes
	views    func(*answer) (map[string]view, error) // are the cells that an answer shows, by member
	judge    func(*cell, view) *fault               // returns nil if some order of the writes that may stand explains the view
	show     func(*answer) string                   // for a person

	// What follows is optional.

	idle   func(*operation) bool                    // reports whether an acknowledged write may have made no event
	across func(j *judgement, wrong map[place]bool) // judges what no single cell shows, of keys that are not wrong yet
	opaque bool                                     // the body of a write is the client's own JSON, and no argument
	lives  bool                                     // a deletion takes the writes that had not seen it, and not those that it had seen
	ahead  bool                                     // the answer to a write may show later entries than its own
}

func rulesOf(class workload.Class) rules {
	switch class {
	case workload.Counter:
		return rules{property: "counters", split: splitStep, views: counterViews, judge: (*cell).judgeCounter, show: showValue}
	case workload.Profile:
		return rules{property: "registers", split: splitPut, views: profileViews, judge: (*cell).judgeRegister, show: showValue, opaque: true, lives: true}
	case workload.Tags:
		return rules{property: "tags", split: splitTag, views: memberViews, judge: (*cell).judgeTag, show: showTags, idle: removesTag}
	case workload.Prefs:
		return rules{
			property: "registers", split: splitPatch, views: fieldViews, judge: (*cell).judgeRegister, show: showValue,
			idle: removesField, opaque: true, lives: true,
		}
	case workload.Handle:
		return rules{property: "handles", show: (*answer).holder}
	case workload.Text:
		return rules{
			property: "texts", split: splitEdit, views: memberViews, judge: (*cell).judgeTag, show: showText,
			across: (*judgement).judgeVersions, ahead: true, lives: true,
		}
	}
	panic("audit: no rules for class " + class.String())
}

// PropertyOf names the property that is violated if a write to the class is lost.
func PropertyOf(class workload.Class) string { return rulesOf(class).property }

// finals are the properties of the final state.
func finals() []Property {
	return []Property{
		{Name: "counters", Unit: "writes", Promise: "each acknowledged increment counts, once"},
		{Name: "tags", Unit: "writes", Promise: "no added tag is lost, no removed one is back, none is made up"},
		{Name: "registers", Unit: "writes", Promise: "no profile or field is back or made up, or lost but to concurrent writes"},
		{Name: "texts", Unit: "writes", Promise: "inserted words stay whole and in their order until somebody who saw them takes them away"},
	}
}

// usualFinals is how many of them every report begins with. The others end the report of a run that has their class.
const usualFinals = 3

// argument is what any operation sends.
type argument struct {
	By       int64
	Tag      string
	Insert   string // a word
	Claimant string
}

// answer is what any answer shows.
type answer struct {
	Value    json.RawMessage
	Tags     []string
	Text     string
	Expires  time.Time // in lists and at /read
	Claimant *string
	Vector   string `json:"version_vector"`
}

func (a *Answer) same(b *Answer) bool {
	return a.Status == b.Status && string(a.got.Value) == string(b.got.Value) && a.got.Text == b.got.Text && slices.Equal(a.got.Tags, b.got.Tags)
}

func showValue(a *answer) string { return string(a.Value) }
func showTags(a *answer) string  { return fmt.Sprint(a.Tags) }
func showText(a *answer) string  { return strconv.Quote(a.Text) }

// plants are the faults that FindsPlanted tries.
func plants() []plant {
	always := func(arg string) func(*answer) string { return func(*answer) string { return arg } }
	return []plant{
		{"a lost increment", workload.Counter, workload.Incr, always(`{"by":1}`)},
		{"a doubled increment", workload.Counter, workload.Decr, always(`{"by":1}`)},
		{"a lost profile", workload.Profile, workload.Put, always(`"planted"`)},
		{"a lost tag", workload.Tags, workload.Add, always(`{"tag":"planted"}`)},
		{"a tag that is back", workload.Tags, workload.Remove, func(shown *answer) string {
			if len(shown.Tags) == 0 {
				return ""
			}
			return fmt.Sprintf(`{"tag":%q}`, shown.Tags[0])
		}},
		{"a lost word", workload.Text, workload.Splice, always(`{"insert":"planted "}`)},
		{"a lost field", workload.Prefs, workload.Patch, always(`{"planted":1}`)},
		{"a field that is back", workload.Prefs, workload.Patch, func(shown *answer) string {
			for field := range fields(shown.Value) {
				return fmt.Sprintf(`{%q:null}`, field)
			}
			return ""
		}},
		{"a lost claim", workload.Handle, workload.Claim, always(`{"claimant":"planted"}`)},
	}
}
