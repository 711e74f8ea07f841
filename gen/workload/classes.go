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

// Class is a type of record that the workload can write. Add new constants at the end, because their order determines
// which operations a random seed yields.
//
// Stock (inventory) records are omitted, because a buyer's requests depend on earlier responses. Packages lab/nemesis
// and lab/sale generate those.
type Class uint8

const (
	Counter Class = iota
	Profile
	Tags
	Prefs
	Handle
	Text
	numClasses // number of classes
)

// Kind is what an operation does to its key.
type Kind uint8

const (
	Read Kind = iota
	Incr
	Decr
	Put
	Add
	Remove
	Patch
	Claim
	Splice
	Release
	Delete
	Batch // atomic batch; see Op.Lines
)

func kindNames() []string {
	return []string{"read", "incr", "decr", "put", "add", "remove", "patch", "claim", "splice", "release", "delete", "batch"}
}

// rules holds the functions that differ between data classes. buildWrite and matchesWrites are nil for handles (unique
// names), whose writes go through one leader and are never merged.
type rules struct {
	class region.Class
	draw  func(*Workload, *Op)                             // sets the operation's kind and request to a random write
	mark  func(key string, m Mark) (Kind, request.Request) // builds the request that writes a payload to a key
	holds func(a request.Response, marks []Mark) bool      // reports whether a read shows exactly the given writes
}

func (c Class) rules() rules {
	return [numClasses]rules{
		Counter: {region.Counter, (*Workload).drawCounter, markCounter, counterHolds},
		Profile: {region.Profile, (*Workload).drawProfile, markProfile, profileHolds},
		Tags:    {region.Tags, (*Workload).drawTags, markTags, tagsHold},
		Prefs:   {region.Prefs, (*Workload).drawPrefs, markPrefs, prefsHold},
		Handle:  {region.Handle, (*Workload).drawHandle, nil, nil},
		Text:    {region.Text, (*Workload).drawSplice, markText, textHolds},
	}[c]
}

const (
	maxIncrement          = 10 // largest amount of one counter increment or decrement
	vocabularySize        = 32 // number of distinct tags, and of distinct field names in preferences records
	claimants             = 100
	claimantsWithReleases = 3 // number of users competing for handles if Config.ReleaseHandles is set; few, so that releases often succeed
)

func (w *Workload) drawHandle(op *Op) {
	among := claimants
	if w.cfg.Releases {
		among = claimantsWithReleases
	}
	op.Claimant = "user:" + strconv.Itoa(w.rand.IntN(among))
	op.Kind, op.Request = Claim, request.Claim(op.Key, op.Claimant)
	if w.cfg.Releases && w.rand.IntN(4) == 0 {
		op.Kind, op.Request = Release, request.Release(op.Key, op.Claimant)
	}
}

// drawCounter makes op an increment or, one time in five, a decrement.
func (w *Workload) drawCounter(op *Op) {
	op.Kind = Incr
	sign := int64(1)
	if w.rand.IntN(5) == 0 {
		op.Kind, sign = Decr, -1
	}
	op.Amount = 1 + w.rand.Int64N(maxIncrement)
	op.Request = request.Add(op.Key, sign*op.Amount)
}

func markCounter(key string, m Mark) (Kind, request.Request) {
	return Incr, request.Add(key, m.Increment)
}

func counterHolds(a request.Response, marks []Mark) bool {
	var sum int64
	for _, m := range marks {
		sum += m.Increment
	}
	return cmp.Or(string(a.Value), "0") == strconv.FormatInt(sum, 10)
}

func (w *Workload) drawProfile(op *Op) {
	op.Kind, op.Request = Put, request.PutProfile(op.Key, fmt.Appendf(nil, `{"name":"user %d","bio":"%016x%016x","revision":%d}`,
		w.rand.IntN(1_000_000), w.rand.Uint64(), w.rand.Uint64(), op.Index))
}

func markProfile(key string, m Mark) (Kind, request.Request) {
	return Put, request.PutProfile(key, strconv.AppendQuote(nil, m.Token))
}

func profileHolds(a request.Response, marks []Mark) bool {
	if len(marks) == 0 {
		return a.Value == nil
	}
	return string(a.Value) == strconv.Quote(marks[len(marks)-1].Token)
}

// drawTags makes op add a random tag or, one time in four, remove one. The tag to remove need not be in the set.
func (w *Workload) drawTags(op *Op) {
	remove := w.rand.IntN(4) == 0
	tag := "tag-" + strconv.Itoa(w.rand.IntN(vocabularySize))
	op.Kind, op.Request = Add, request.AddTag(op.Key, tag)
	if remove {
		op.Kind, op.Request = Remove, request.RemoveTag(op.Key, tag)
	}
}

func markTags(key string, m Mark) (Kind, request.Request) { return Add, request.AddTag(key, m.Token) }

func tagsHold(a request.Response, marks []Mark) bool {
	want := tokens(marks)
	slices.Sort(want)
	return slices.Equal(slices.Sorted(slices.Values(a.Tags)), want)
}

// drawPrefs makes op set one field to a unique value or, one time in eight, remove the field.
func (w *Workload) drawPrefs(op *Op) {
	field := w.rand.IntN(vocabularySize)
	patch := fmt.Appendf(nil, `{"field-%d":"value-%d"}`, field, op.Index)
	if w.rand.IntN(8) == 0 {
		patch = fmt.Appendf(patch[:0], `{"field-%d":null}`, field)
	}
	op.Kind, op.Request = Patch, request.PatchPrefs(op.Key, patch)
}

func markPrefs(key string, m Mark) (Kind, request.Request) {
	return Patch, request.PatchPrefs(key, fmt.Appendf(nil, `{%q:%q}`, m.Field, m.Token))
}

func prefsHold(a request.Response, marks []Mark) bool {
	got, want := map[string]string{}, map[string]string{}
	for _, m := range marks {
		want[m.Field] = m.Token
	}
	return (a.Value == nil || json.Unmarshal(a.Value, &got) == nil) && maps.Equal(got, want)
}

// markText returns a request that inserts the payload's value at the start of a text record.
func markText(key string, m Mark) (Kind, request.Request) {
	return Splice, request.Splice(key, request.Edit{Insert: m.Token})
}

func textHolds(a request.Response, marks []Mark) bool {
	want := tokens(marks)
	slices.Reverse(want)
	return a.Text == strings.Join(want, "")
}
