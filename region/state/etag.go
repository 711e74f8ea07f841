package state

import (
	"slices"
	"strings"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// NamedRow is one tag or field of a record. Name is empty in classes that have a single row per key.
type NamedRow[R any] struct {
	Name  string
	Value R
}

// RemovedFieldsPerSample is the number of removed fields of which WholePrefs needs only the first.
const RemovedFieldsPerSample = 20

// WholePrefs holds the stored fields of a prefs record whose ETag a write needs. They are read-only, so the store can
// share them with its cache. The transaction's changes are in Rows.Prefs.
type WholePrefs struct {
	ForIfMatch bool // true if a write is conditional on the tag

	// The store sets Loaded and Fields, or TooWide, or neither if the transaction has read too many rows. It may replace
	// values by "" unless a ConditionError can show them.
	Loaded, TooWide bool
	Fields          []NamedRow[crdt.Register]

	etag    region.ETag // the tag after the latest write, or 0 if it must be computed
	written bool        // true if the transaction may have added fields
}

// MaxFields returns the number of visible fields, or of samples of removed ones, above which the record is too wide.
func (w WholePrefs) MaxFields() int {
	if w.ForIfMatch {
		return region.MaxIfMatchFields
	}
	return region.MaxETagFields
}

// WithFields returns w with the fields that the store has read. More than twice MaxFields are always too many.
func (w WholePrefs) WithFields(fields []NamedRow[crdt.Register]) WholePrefs {
	removed := 0
	for _, field := range fields {
		if field.Value.Null {
			removed++
		}
	}
	w.Fields, w.TooWide = fields, max(removed, len(fields)-removed) > w.MaxFields()
	w.Loaded = !w.TooWide
	return w
}

// addETagReads requests the whole prefs record if w checks or returns its tag.
func (r *Rows) addETagReads(w *region.Write) {
	if w.Class() != region.Prefs || w.IfMatch == nil && w.Op != region.PatchPrefs && w.Op != region.SetExpiry {
		return
	}
	if r.WholePrefs == nil {
		r.WholePrefs = map[string]WholePrefs{}
	}
	r.WholePrefs[w.Key] = WholePrefs{ForIfMatch: w.IfMatch != nil || r.WholePrefs[w.Key].ForIfMatch}
}

// etag returns the current tag of a record, ignoring its expiry. It returns 0 if the record has none or is not loaded.
func (c *Tx) etag(ref region.Ref) (tag region.ETag) {
	switch ref.Class {
	case region.Profile:
		return tag.With("", c.Rows.Profile[ref.Key].New)
	case region.Prefs:
		whole := c.Rows.WholePrefs[ref.Key]
		if tag = whole.etag; tag == 0 && whole.Loaded {
			c.forEachField(ref.Key, func(name string, r crdt.Register) { tag = tag.With(name, r) })
		}
	}
	return tag
}

// forEachField visits the current fields of a record in Rows.WholePrefs, including some removed and empty ones.
func (c *Tx) forEachField(key string, visit func(name string, r crdt.Register)) {
	whole, lifecycle := c.Rows.WholePrefs[key], c.Rows.lifecycle(region.Ref{Class: region.Prefs, Key: key})
	for _, field := range whole.Fields {
		if cell := c.Rows.Prefs[Member{key, field.Name}]; cell != nil && field.Value.Null && whole.written {
			continue // The next loop visits it, like the removed fields that the store has left out.
		} else if cell != nil {
			field.Value = cell.New
		}
		if !lifecycle.IsFieldSoftDeleted(field.Value) {
			visit(field.Name, field.Value)
		}
	}
	if !whole.written {
		return
	}
	for _, name := range c.loadedMemberNames(region.Prefs, key) {
		if cell := c.Rows.Prefs[Member{key, name}]; cell.Old.Empty() || cell.Old.Null && !lifecycle.IsFieldSoftDeleted(cell.New) {
			visit(name, cell.New)
		}
	}
}

// rememberETag stores the tag of a prefs record after a change, so that further writes to it need not hash all fields.
func (c *Tx) rememberETag(key string, tag region.ETag) {
	if whole := c.Rows.WholePrefs[key]; whole.Loaded {
		whole.etag, whole.written = tag, true
		c.Rows.WholePrefs[key] = whole
	}
}

// maxConditionValueBytesPerTx limits the prefs that one transaction encodes for its failed conditions.
const maxConditionValueBytesPerTx = 1 << 20

// prefsAsJSON returns the current value of a record in Rows.WholePrefs, or "" if it exceeds a limit.
func (c *Tx) prefsAsJSON(key string) string {
	if c.conditionValueBytes >= maxConditionValueBytesPerTx {
		return ""
	}
	members, size, fits := []string{}, 0, true
	c.forEachField(key, func(name string, r crdt.Register) {
		if fits && !r.Empty() && !r.Null {
			members, size = append(members, jsonMember(name, r)), size+len(name)+len(r.Value)
			fits = r.Value != "" && size <= region.MaxConditionValueBytes
		}
	})
	if c.conditionValueBytes += size; !fits {
		return ""
	}
	slices.Sort(members)
	return "{" + strings.Join(members, ",") + "}"
}
