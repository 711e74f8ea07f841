package request

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"time"
)

// Response is the parsed response to a successful request. The data class determines which fields are set.
type Response struct {
	Value       json.RawMessage `json:"value"` // the value of a record of class profile, counter or prefs
	Tags        []string        `json:"tags"`
	Text        string          `json:"text"`
	Claimant    string          `json:"claimant"` // the holder of a handle (a unique name)
	OwnerRegion string          `json:"owner"`    // the leader region of the requested handle (a unique name)
	Vector      string          `json:"version_vector"`
	ETag        string          `json:"etag"`    // the entity tag of a profile or prefs, without quotes
	Changed     *bool           `json:"changed"` // whether a write has changed a set; nil if the response does not say
	Conflicts   json.RawMessage `json:"conflicts"`

	Level                                // the inventory counts of a stock record
	UnitsByRegion       map[string]int64 `json:"shares"`    // the units that each region can sell; set by reads of a stock
	FrozenUnitsByRegion map[string]int64 `json:"frozen_in"` // the stock units withheld from sale, by the region that held them

	Items                 json.RawMessage   `json:"items"` // the records of one page of a listing
	NextCursor            string            `json:"next"`
	NextPageRegion        string            `json:"next_region"`
	Count                 int               `json:"count"`
	HomeRegion            string            `json:"home"` // the region to which the whole prefix of an index is pinned
	OmittedPinnedPrefixes map[string]string `json:"pinned"`

	HeaderVector string        `json:"-"` // the X-Version-Vector header, which the server abbreviates if it is very long
	NDJSONBody   []byte        `json:"-"` // the body of a response to /batch or /read, one line for each request line
	Region       string        `json:"-"` // the region that responded, if any
	RetryAfter   time.Duration `json:"-"` // how long to wait before retrying
	Expires      time.Time     `json:"-"` // the record's expiry; zero if it has none
	Stale        bool          `json:"-"` // the address is a region that cannot merge the writes of its peers
	Unreachable  []string      `json:"-"` // with not-caught-up, the unreachable regions that alone have the missing writes
}

// Content returns the record's value in human-readable form.
func (a Response) Content() string {
	if a.Tags != nil {
		return fmt.Sprint(a.Tags)
	}
	if a.UnitsByRegion != nil {
		return fmt.Sprint(a.Left)
	}
	return cmp.Or(string(a.Value), a.Text, a.Claimant)
}

// ReadHandleLocally returns a request that reads a handle (a unique name) from the responding region's own copy, which
// may be stale.
func ReadHandleLocally(name string) Request {
	return Request{Method: http.MethodGet, Path: recordPath("handle", name) + "?consistency=eventual"}
}

// PutProfile returns a request that replaces a profile with a JSON value.
func PutProfile(key string, value []byte) Request {
	return Request{Method: http.MethodPut, Path: recordPath("profile", key), Body: value}
}

// AddToCounter returns a request that changes a counter by the given amount, which may be negative.
func AddToCounter(key string, by int64) Request {
	action := "/incr"
	if by < 0 {
		action, by = "/decr", -by
	}
	return newPostWithAmount(recordPath("counter", key)+action, by)
}

// AddTag returns a request that adds a tag to a set.
func AddTag(key, tag string) Request {
	return Request{Method: http.MethodPost, Path: recordPath("tags", key) + "/add", Body: singleFieldJSONObject("tag", tag)}
}

// RemoveTag returns a request that removes a tag from a set.
func RemoveTag(key, tag string) Request {
	return Request{Method: http.MethodPost, Path: recordPath("tags", key) + "/remove", Body: singleFieldJSONObject("tag", tag)}
}

// Edit is a change to a text: it removes Delete characters at offset At, and inserts Insert there. Characters are
// Unicode code points. Seen identifies the text version that the offset refers to; empty means the current version.
type Edit struct {
	At     int // the position of the edit, or End to append
	Delete int
	Insert string
	Seen   string
}

// End is the value of Edit.At for the position after the last character.
const End = -1

// Splice returns a request that edits a text.
func Splice(key string, e Edit) Request {
	members := map[string]any{"delete": e.Delete, "insert": e.Insert}
	if e.At != End {
		members["at"] = e.At
	}
	if e.Seen != "" {
		members["seen"] = e.Seen
	}
	body, _ := json.Marshal(members) // numbers and strings always encode
	return Request{Method: http.MethodPost, Path: recordPath("text", key) + "/splice", Body: body}
}

// PatchPrefs returns a request that updates a prefs record (a map) from the JSON object fields. A null value removes
// its field.
func PatchPrefs(key string, fields []byte) Request {
	return Request{Method: http.MethodPatch, Path: recordPath("prefs", key), Body: fields}
}

// Claim returns a request that assigns a handle (a unique name) to claimant, unless another claimant holds it.
func Claim(name, claimant string) Request {
	return Request{Method: http.MethodPut, Path: recordPath("handle", name), Body: singleFieldJSONObject("claimant", claimant)}
}

// Release returns a request that frees a handle (a unique name) held by claimant.
func Release(name, claimant string) Request {
	return Request{Method: http.MethodDelete, Path: recordPath("handle", name) + "?claimant=" + url.QueryEscape(claimant)}
}
