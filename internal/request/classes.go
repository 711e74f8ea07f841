package request

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"time"
)

// Answer is the answer to a successful request. Which members it has depends on the class.
type Answer struct {
	Value    json.RawMessage `json:"value"` // of a profile, a counter or prefs
	Tags     []string        `json:"tags"`
	Text     string          `json:"text"`
	Claimant string          `json:"claimant"` // who holds a handle
	Owner    string          `json:"owner"`    // the region that decides about it
	Vector   string          `json:"version_vector"`

	Level                     // of a stock
	Shares   map[string]int64 `json:"shares"`    // of a stock that is read: what each region can sell
	FrozenIn map[string]int64 `json:"frozen_in"` // and whose the frozen pieces were

	Items      json.RawMessage   `json:"items"` // of a list, as are the next three
	Next       string            `json:"next"`
	NextRegion string            `json:"next_region"`
	Pinned     map[string]string `json:"pinned"`

	Shown      string        `json:"-"` // X-Version-Vector: what the answer shows, shorter than Vector if there are very many logs
	Lines      []byte        `json:"-"` // of a batch or of /read: one for each line of the request
	Region     string        `json:"-"` // that answered, if any did
	RetryAfter time.Duration `json:"-"` // for how long not to ask again
	Expires    time.Time     `json:"-"` // when the record ends; zero if it does not
}

// Content is what the key holds, for a person to read.
func (a Answer) Content() string {
	if a.Tags != nil {
		return fmt.Sprint(a.Tags)
	}
	if a.Shares != nil {
		return fmt.Sprint(a.Left)
	}
	return cmp.Or(string(a.Value), a.Text, a.Claimant)
}

// Local reads who holds a handle from the copy of the region that answers, which may be stale.
func Local(name string) Request {
	return Request{Method: http.MethodGet, Path: path("handle", name) + "?consistency=eventual"}
}

// PutProfile replaces a profile by a JSON value.
func PutProfile(key string, value []byte) Request {
	return Request{Method: http.MethodPut, Path: path("profile", key), Body: value}
}

// Add adds to a counter, or subtracts if by is negative.
func Add(key string, by int64) Request {
	action := "/incr"
	if by < 0 {
		action, by = "/decr", -by
	}
	return postBy(path("counter", key)+action, by)
}

// AddTag puts a tag into a set.
func AddTag(key, tag string) Request {
	return Request{Method: http.MethodPost, Path: path("tags", key) + "/add", Body: member("tag", tag)}
}

// RemoveTag takes a tag out of a set.
func RemoveTag(key, tag string) Request {
	return Request{Method: http.MethodPost, Path: path("tags", key) + "/remove", Body: member("tag", tag)}
}

// Edit is a change of a text. At and Delete count letters, which are code points, of the version Seen; if that is empty, of
// the present one.
type Edit struct {
	At     int // End is the end of the text
	Delete int
	Insert string
	Seen   string
}

// End is the place behind the last letter of a text.
const End = -1

// Splice edits a text.
func Splice(key string, e Edit) Request {
	members := map[string]any{"delete": e.Delete, "insert": e.Insert}
	if e.At != End {
		members["at"] = e.At
	}
	if e.Seen != "" {
		members["seen"] = e.Seen
	}
	body, _ := json.Marshal(members) // of numbers and strings it cannot fail
	return Request{Method: http.MethodPost, Path: path("text", key) + "/splice", Body: body}
}

// PatchPrefs sets the fields of a JSON object, and removes those that are null in it.
func PatchPrefs(key string, fields []byte) Request {
	return Request{Method: http.MethodPatch, Path: path("prefs", key), Body: fields}
}

// Claim gives a handle to a claimant, unless another one holds it.
func Claim(name, claimant string) Request {
	return Request{Method: http.MethodPut, Path: path("handle", name), Body: member("claimant", claimant)}
}

// Release frees a handle that the claimant holds.
func Release(name, claimant string) Request {
	return Request{Method: http.MethodDelete, Path: path("handle", name) + "?claimant=" + url.QueryEscape(claimant)}
}
