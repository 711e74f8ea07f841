package index

import (
	"encoding/json"
	"fmt"
	"slices"

	"github.com/pangea-db/pangea/region"
)

// Catalog lists the indexes that a database holds. Its methods do not modify it, so goroutines can share it.
type Catalog []Stored

// Stored is an index in a database. From its creation until it is stale or dropped, every transaction updates the
// entries of the rows that it changes. The build adds the entries of all other rows.
type Stored struct {
	Definition
	ID int64 `json:"id"` // distinguishes the index from earlier ones with the same definition
	// Stale is set once rows have changed without their entries, by a snapshot or an older build. The index is then
	// replaced by a new one.
	Stale bool  `json:"stale"`
	Build Build `json:"build"`
	// ParkedUpTo is the latest expiry of a record that may have parked entries (see Entry.Parked), or "" if none has.
	ParkedUpTo region.Expiry `json:"parked_up_to,omitempty"`
}

// MayBeParked reports whether a record with the given expiry may have parked entries.
func (s Stored) MayBeParked(expiry region.Expiry) bool { return expiry != "" && expiry <= s.ParkedUpTo }

// storedJSON is the form of an index in the database. One that release 0.4.0 would maintain wrongly has both Stale and
// Current set. That release ignores Current and removes it when it opens the database, so the index is then replaced.
type storedJSON struct {
	Stored
	Current bool `json:"current,omitempty"`
}

// MarshalJSON returns the catalog as the database stores it.
func (c Catalog) MarshalJSON() ([]byte, error) {
	all := make([]storedJSON, len(c))
	for i, s := range c {
		if all[i].Stored = s; s.ParkedUpTo != "" || !s.isValidInRelease040() {
			all[i].Stale, all[i].Current = true, !s.Stale
		}
	}
	return json.Marshal(all)
}

// UnmarshalJSON reads a catalog that any release has stored.
func (c *Catalog) UnmarshalJSON(text []byte) error {
	var all []storedJSON
	err := json.Unmarshal(text, &all)
	*c = make(Catalog, len(all))
	for i, s := range all {
		s.Stale = s.Stale && !s.Current
		(*c)[i] = s.Stored
	}
	return err
}

// Build is the progress of the scan over the rows that an index covers.
type Build struct {
	Done      bool      `json:"done"`
	Last      SourceRow `json:"last"` // the row after which the scan continues
	Rows      int       `json:"rows"`
	TotalRows int       `json:"total_rows"`        // 0 until the rows have been counted
	Skipped   int       `json:"skipped,omitempty"` // the scanned records that lacked a field, or had another type in it
}

// SourceRow is a stored row of an indexed class, or a whole prefs record.
type SourceRow struct {
	Key     string `json:"key"`
	Member  string `json:"member"` // the tag, if the record is a set
	Bytes   int    `json:"-"`      // the size of the value
	Deleted bool   `json:"-"`      // set for a prefs record that has only soft-deleted fields
}

// Change is what one transaction does to the catalog. If ID is 0, it creates the index. Otherwise it drops the index, or
// is a step of its build: it adds the entries of all rows that the transaction has read, and stores Build.
// With Park it instead parks the entries of those rows that expire by ParkedUpTo, and stores ParkedUpTo and Stale.
type Change struct {
	Stored
	Drop, Park bool
}

// Apply returns the catalog after change. A new index gets newID.
func (c Catalog) Apply(change Change, newID int64) Catalog {
	c = slices.Clone(c)
	switch at := slices.IndexFunc(c, func(s Stored) bool { return s.ID == change.ID }); {
	case change.ID == 0:
		return append(c, Stored{Definition: change.Definition, ID: newID})
	case at >= 0 && change.Drop:
		return slices.Delete(c, at, at+1)
	case at >= 0 && change.Park:
		c[at].ParkedUpTo, c[at].Stale = change.ParkedUpTo, c[at].Stale || change.Stale
	case at >= 0:
		c[at].Build = change.Build
	}
	return c
}

// Invalidated returns the catalog with all indexes stale.
func (c Catalog) Invalidated() Catalog {
	c = slices.Clone(c)
	for i := range c {
		c[i].Stale = true
	}
	return c
}

// HasStaleOrUnfinished reports whether any index may hold data of rows that no longer exist. A stale index has it in its
// entries, and an unfinished one in Build.Last.
func (c Catalog) HasStaleOrUnfinished() bool {
	return slices.ContainsFunc(c, func(s Stored) bool { return s.Stale || !s.Build.Done })
}

// Find returns the current index for d. Its ID is 0 if it has not been created.
func (c Catalog) Find(d Definition) Stored {
	for _, s := range c {
		if !s.Stale && s.Equal(d) {
			return s
		}
	}
	return Stored{Definition: d}
}

// Completeness tells for each wanted index, by name, whether its build has ended.
func (c Catalog) Completeness(wanted []Definition) map[string]bool {
	complete := make(map[string]bool, len(wanted))
	for _, d := range wanted {
		complete[d.Name] = c.Find(d).Build.Done
	}
	return complete
}

// Obsolete returns the indexes that are stale, or not among those wanted.
func (c Catalog) Obsolete(wanted []Definition) Catalog {
	return slices.DeleteFunc(slices.Clone(c), func(s Stored) bool { return !s.Stale && slices.ContainsFunc(wanted, s.Equal) })
}

// Status returns the state of each wanted index, and then of each that is still to be dropped.
func (c Catalog) Status(wanted []Definition) (all []region.IndexStatus) {
	for _, d := range wanted {
		all = append(all, c.Find(d).Status())
	}
	for _, s := range c.Obsolete(wanted) {
		status := s.Status()
		status.State = region.IndexDropping
		all = append(all, status)
	}
	return all
}

// Status returns the state of the index's build.
func (s Stored) Status() region.IndexStatus {
	status := region.IndexStatus{
		Name: s.Name, Class: s.Class.String(), Prefix: s.Prefix, Suffix: s.Suffix, By: s.FieldNames(), Pointers: s.HasPointers(),
		State: region.IndexReady, Percent: 100, Skipped: s.Build.Skipped,
	}
	if b := s.Build; !b.Done {
		status.State, status.Rows, status.TotalRows, status.Percent = region.IndexBuilding, b.Rows, b.TotalRows, 0
		if b.TotalRows > 0 {
			status.Percent = min(99, 100*b.Rows/b.TotalRows)
		}
	}
	return status
}

// BuildingError is the error for a query of an index whose build has not finished.
type BuildingError struct{ region.IndexStatus }

func (e *BuildingError) Error() string {
	return fmt.Sprintf("the index %s is being built, and is %d%% done", e.Name, e.Percent)
}
