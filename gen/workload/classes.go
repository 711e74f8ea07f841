package workload

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/region"
)

// DataClass is a type of record that the workload can write. Add new constants at the end, because their order determines
// which operations a random seed yields.
//
// Stock (inventory) records are omitted, because a buyer's requests depend on earlier responses. Packages lab/nemesis
// and lab/sale generate those.
type DataClass uint8

const (
	Counter DataClass = iota
	Profile
	Tags
	Prefs
	Handle
	Text
	numClasses // number of classes
)

// OpKind is what an operation does to its key.
type OpKind uint8

const (
	Read OpKind = iota
	Incr
	Decr
	Put
	AddTag
	RemoveTag
	Patch
	ClaimHandle
	SpliceText
	ReleaseHandle
	Delete
	Batch // atomic batch; see Op.BatchLines
)

func kindNames() []string {
	return []string{"read", "incr", "decr", "put", "add", "remove", "patch", "claim", "splice", "release", "delete", "batch"}
}

// classFuncs holds the functions that differ between data classes. buildWrite and matchesWrites are nil for handles (unique
// names), whose writes go through one leader and are never merged.
type classFuncs struct {
	class           region.Class
	fillRandomWrite func(*Workload, *Op)                                       // sets the operation's kind and request to a random write
	buildWrite      func(key string, m WritePayload) (OpKind, request.Request) // builds the request that writes a payload to a key
	matchesWrites   func(a request.Response, payloads []WritePayload) bool     // reports whether a read shows exactly the given writes
}

func (c DataClass) funcs() classFuncs {
	return [numClasses]classFuncs{
		Counter: {region.Counter, (*Workload).fillRandomCounterWrite, buildCounterWrite, counterMatchesWrites},
		Profile: {region.Profile, (*Workload).fillRandomProfileWrite, buildProfileWrite, profileMatchesWrites},
		Tags:    {region.Tags, (*Workload).fillRandomTagsWrite, buildTagsWrite, tagsMatchWrites},
		Prefs:   {region.Prefs, (*Workload).fillRandomPrefsWrite, buildPrefsWrite, prefsMatchWrites},
		Handle:  {region.Handle, (*Workload).fillRandomHandleWrite, nil, nil},
		Text:    {region.Text, (*Workload).fillRandomTextEdit, buildTextWrite, textMatchesWrites},
	}[c]
}

const (
	maxIncrement              = 10 // largest amount of one counter increment or decrement
	numDistinctTagsAndFields  = 32 // number of distinct tags, and of distinct field names in preferences records
	claimantCount             = 100
	claimantCountWithReleases = 3 // number of users who claim and release handles; small, because only the holder's release succeeds
)

func (w *Workload) fillRandomHandleWrite(op *Op) {
	among := claimantCount
	if w.cfg.ReleaseHandles {
		among = claimantCountWithReleases
	}
	op.Claimant = "user:" + strconv.Itoa(w.rand.IntN(among))
	op.Kind, op.Request = ClaimHandle, request.Claim(op.Key, op.Claimant)
	if w.cfg.ReleaseHandles && w.rand.IntN(4) == 0 {
		op.Kind, op.Request = ReleaseHandle, request.Release(op.Key, op.Claimant)
	}
}

// fillRandomCounterWrite makes op an increment or, one time in five, a decrement.
func (w *Workload) fillRandomCounterWrite(op *Op) {
	op.Kind = Incr
	sign := int64(1)
	if w.rand.IntN(5) == 0 {
		op.Kind, sign = Decr, -1
	}
	op.CounterAmount = 1 + w.rand.Int64N(maxIncrement)
	op.Request = request.AddToCounter(op.Key, sign*op.CounterAmount)
}

func buildCounterWrite(key string, m WritePayload) (OpKind, request.Request) {
	return Incr, request.AddToCounter(key, m.Increment)
}

func counterMatchesWrites(a request.Response, payloads []WritePayload) bool {
	var sum int64
	for _, m := range payloads {
		sum += m.Increment
	}
	return cmp.Or(string(a.Value), "0") == strconv.FormatInt(sum, 10)
}

func (w *Workload) fillRandomProfileWrite(op *Op) {
	op.Kind, op.Request = Put, request.PutProfile(op.Key, fmt.Appendf(nil, `{"name":"user %d","bio":"%016x%016x","revision":%d}`,
		w.rand.IntN(1_000_000), w.rand.Uint64(), w.rand.Uint64(), op.Index))
}

func buildProfileWrite(key string, m WritePayload) (OpKind, request.Request) {
	return Put, request.PutProfile(key, strconv.AppendQuote(nil, m.UniqueValue))
}

func profileMatchesWrites(a request.Response, payloads []WritePayload) bool {
	if len(payloads) == 0 {
		return a.Value == nil
	}
	return string(a.Value) == strconv.Quote(payloads[len(payloads)-1].UniqueValue)
}

// fillRandomTagsWrite makes op add a random tag or, one time in four, remove one. The tag to remove need not be in the set.
func (w *Workload) fillRandomTagsWrite(op *Op) {
	remove := w.rand.IntN(4) == 0
	tag := "tag-" + strconv.Itoa(w.rand.IntN(numDistinctTagsAndFields))
	op.Kind, op.Request = AddTag, request.AddTag(op.Key, tag)
	if remove {
		op.Kind, op.Request = RemoveTag, request.RemoveTag(op.Key, tag)
	}
}

func buildTagsWrite(key string, m WritePayload) (OpKind, request.Request) {
	return AddTag, request.AddTag(key, m.UniqueValue)
}

func tagsMatchWrites(a request.Response, payloads []WritePayload) bool {
	want := payloadValues(payloads)
	slices.Sort(want)
	return slices.Equal(slices.Sorted(slices.Values(a.Tags)), want)
}

// unpackableValueBytes is the size of a value with which a region cannot store a prefs record as one row.
const unpackableValueBytes = 2000

// fillRandomPrefsWrite makes op set one field to a unique value or, one time in eight, remove the field.
// In a workload with large records, one field is long and short by turns, so that its record changes its layout.
func (w *Workload) fillRandomPrefsWrite(op *Op) {
	field := w.rand.IntN(numDistinctTagsAndFields)
	patch := fmt.Appendf(nil, `{"field-%d":"value-%d"}`, field, op.Index)
	if w.rand.IntN(8) == 0 {
		patch = fmt.Appendf(patch[:0], `{"field-%d":null}`, field)
	}
	if w.cfg.MaxPrefsFields > 0 && op.Index%4 == 0 {
		patch = fmt.Appendf(patch[:0], `{"field-0":"value-%0*d"}`, int(op.Index/4%2)*unpackableValueBytes, op.Index)
	}
	op.Kind, op.Request = Patch, request.PatchPrefs(op.Key, patch)
}

func buildPrefsWrite(key string, m WritePayload) (OpKind, request.Request) {
	return Patch, request.PatchPrefs(key, fmt.Appendf(nil, `{%q:%q}`, m.PrefsField, m.UniqueValue))
}

func prefsMatchWrites(a request.Response, payloads []WritePayload) bool {
	got, want := map[string]string{}, map[string]string{}
	for _, m := range payloads {
		want[m.PrefsField] = m.UniqueValue
	}
	return (a.Value == nil || json.Unmarshal(a.Value, &got) == nil) && maps.Equal(got, want)
}

// buildTextWrite returns a request that inserts the payload's value at the start of a text record.
func buildTextWrite(key string, m WritePayload) (OpKind, request.Request) {
	return SpliceText, request.Splice(key, request.Edit{Insert: m.UniqueValue})
}

func textMatchesWrites(a request.Response, payloads []WritePayload) bool {
	want := payloadValues(payloads)
	slices.Reverse(want)
	return a.Text == strings.Join(want, "")
}
