package client

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/pangea-db/pangea/internal/request"
)

// Class is the data type of a record, which determines how concurrent writes merge.
type Class string

// The classes (data types) of records.
const (
	ClassProfile Class = "profile"
	ClassCounter Class = "counter"
	ClassTags    Class = "tags"
	ClassPrefs   Class = "prefs"
	ClassHandle  Class = "handle"
	ClassText    Class = "text"
	ClassStock   Class = "stock"
)

// Profile reads a profile and decodes it into the value that into points to, as json.Unmarshal does.
func (s *Session) Profile(ctx context.Context, key string, into any) error {
	return s.read(ctx, request.Read("profile", key), into)
}

// PutProfile replaces a profile. Of two concurrent writes, the last writer wins.
func (s *Session) PutProfile(ctx context.Context, key string, value any, opts ...Option) error {
	body, err := marshal(value)
	if err != nil {
		return err
	}
	return s.write(ctx, request.PutProfile(key, body), opts...)
}

// Counter returns the value of a counter, which is 0 if it was never written.
func (s *Session) Counter(ctx context.Context, key string) (int64, error) {
	return parseCounterValue(s.do(ctx, request.Read("counter", key)))
}

// Add changes a counter by the given amount, which may be negative, and returns the new value. An amount of 0 only
// reads the counter, and cannot be combined with an expiry or a condition.
func (s *Session) Add(ctx context.Context, key string, by int64, opts ...Option) (int64, error) {
	if by == 0 && (options{}).with(opts).requiredFormat() == 0 {
		return s.Counter(ctx, key)
	}
	return parseCounterValue(s.do(ctx, request.AddToCounter(key, by), opts...))
}

func parseCounterValue(a request.Response, err error) (int64, error) {
	if err != nil {
		return 0, err
	}
	return strconv.ParseInt(string(a.Value), 10, 64)
}

// Tags returns the tags of a set in sorted order. For a set that may be large, use QueryTags.
func (s *Session) Tags(ctx context.Context, key string) ([]string, error) {
	a, err := s.do(ctx, request.Read("tags", key))
	return a.Tags, err
}

// AddTag adds a tag to a set. An addition wins over a concurrent removal.
func (s *Session) AddTag(ctx context.Context, key, tag string, opts ...Option) error {
	if err := checkUTF8(tag); err != nil {
		return err
	}
	return s.write(ctx, request.AddTag(key, tag), opts...)
}

// RemoveTag removes a tag from a set.
func (s *Session) RemoveTag(ctx context.Context, key, tag string, opts ...Option) error {
	if err := checkUTF8(tag); err != nil {
		return err
	}
	return s.write(ctx, request.RemoveTag(key, tag), opts...)
}

// Prefs reads a map of fields and decodes it into the value that into points to, as json.Unmarshal does.
func (s *Session) Prefs(ctx context.Context, key string, into any) error {
	return s.read(ctx, request.Read("prefs", key), into)
}

// PatchPrefs sets the given fields, and removes those whose value is nil or null. Other fields are unchanged.
func (s *Session) PatchPrefs(ctx context.Context, key string, fields any, opts ...Option) error {
	body, err := marshal(fields)
	if err = cmp.Or(err, checkFieldNamesUTF8(fields)); err != nil {
		return err
	}
	return s.write(ctx, request.PatchPrefs(key, body), opts...)
}

// Handle returns the claimant that holds a handle (a unique name), or ErrNotFound if the name is free.
func (s *Session) Handle(ctx context.Context, name string) (claimant string, err error) {
	a, err := s.do(ctx, request.Read("handle", name))
	return a.Claimant, err
}

// HandleNearby returns the claimant of a unique name from the responding region's own copy, which may be stale. Unlike
// Handle, it works while the leader region for that name is unavailable.
func (s *Session) HandleNearby(ctx context.Context, name string) (claimant string, err error) {
	a, err := s.do(ctx, request.ReadHandleLocally(name))
	return a.Claimant, err
}

// Claim assigns a handle (a unique name) to claimant, and also succeeds if claimant already holds it. If the error is
// ErrTaken, the result is the current holder. After ErrNotAcknowledged or ErrUnknown the outcome is unknown: call Claim
// again.
func (s *Session) Claim(ctx context.Context, name, claimant string, opts ...Option) (holder string, err error) {
	if err := checkUTF8(claimant); err != nil {
		return "", err
	}
	a, err := s.do(ctx, request.Claim(name, claimant), opts...)
	if p := (*Problem)(nil); errors.As(err, &p) {
		return p.Claimant, err
	}
	return a.Claimant, err
}

// Release frees a handle (a unique name). After ErrNotAcknowledged or ErrUnknown the name may still be held: call
// Release again.
func (s *Session) Release(ctx context.Context, name, claimant string, opts ...Option) error {
	if err := checkUTF8(claimant); err != nil {
		return err
	}
	_, err := s.do(ctx, request.Release(name, claimant), opts...)
	return err
}

// Add appends a write that changes a counter by the given amount, which may be negative but not 0.
func (b *Batch) Add(key string, by int64) {
	op := "counter.incr"
	if by < 0 {
		op, by = "counter.decr", -by
	}
	b.appendLine(batchLine{Op: op, Key: key, By: &by})
}

// PutProfile replaces a profile.
func (b *Batch) PutProfile(key string, value any) {
	b.appendLine(batchLine{Op: "profile.put", Key: key, Value: b.encodeValue(value)})
}

// AddTag adds a tag to a set.
func (b *Batch) AddTag(key, tag string) { b.appendLine(batchLine{Op: "tags.add", Key: key, Tag: tag}) }

// RemoveTag removes a tag from a set.
func (b *Batch) RemoveTag(key, tag string) {
	b.appendLine(batchLine{Op: "tags.remove", Key: key, Tag: tag})
}

// PatchPrefs sets fields, and removes those that are nil or null.
func (b *Batch) PatchPrefs(key string, fields any) {
	b.recordError(checkFieldNamesUTF8(fields))
	b.appendLine(batchLine{Op: "prefs.patch", Key: key, Value: b.encodeValue(fields)})
}

// Splice appends a write that applies the edit e to a text record.
func (b *Batch) Splice(key string, e Edit) {
	l := batchLine{Op: "text.splice", Key: key, At: &e.At, Delete: e.Delete, Insert: e.Insert, Seen: e.Seen}
	if e.At == End {
		l.At = nil
	}
	b.appendLine(l)
}

// SetCounter adds a write that gives a counter a value, and creates it if necessary. It needs the role operator and,
// unless the key is pinned, every region. It is safe to repeat in any region. Atomic refuses it.
func (b *Batch) SetCounter(key string, value int64) {
	b.appendLine(batchLine{Op: "counter.set", Key: key, Value: b.encodeValue(value)})
}

// batchLine is the JSON form of one write in a batch.
type batchLine struct {
	Op    string          `json:"op"`
	Key   string          `json:"key"`
	By    *int64          `json:"by,omitempty"`
	Tag   string          `json:"tag,omitempty"`
	Value json.RawMessage `json:"value,omitempty"`

	At     *int   `json:"at,omitempty"`
	Delete int    `json:"delete,omitempty"`
	Insert string `json:"insert,omitempty"`
	Seen   string `json:"seen,omitempty"`

	Claimant string `json:"claimant,omitempty"`
	Restock  bool   `json:"restock,omitempty"`

	Expires     string `json:"expires,omitempty"`
	IfMatch     string `json:"if_match,omitempty"`
	IfNoneMatch string `json:"if_none_match,omitempty"`
}

// checkDeletableClass returns an error unless records of class can be deleted and can expire.
func checkDeletableClass(class Class) error {
	switch class {
	case ClassProfile, ClassPrefs, ClassCounter, ClassTags, ClassText:
		return nil
	}
	return fmt.Errorf("the class is %.40q, want profile, prefs, counter, tags or text", class)
}

// Record is a record that List or Read has returned. Its class determines which fields are set.
type Record struct {
	Key      string          `json:"key"`
	Value    json.RawMessage `json:"value"` // the value of a record of class profile, counter or prefs; see Decode
	Tags     []string        `json:"tags"`
	Text     string          `json:"text"`
	Claimant string          `json:"claimant"`         // the holder of a handle (a unique name); may be stale
	Expires  time.Time       `json:"expires,omitzero"` // the record's expiry; zero if it has none
	Version  string          `json:"version_vector"`   // the version vector of the read; to edit a text record, pass it as Edit.Seen
	Err      error           `json:"-"`                // why Read did not read this record, such as ErrNotFound

	Stock
}
