package state

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/crdt/text"
	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/region"
)

// rules are what becomes of the rows of one class. Each class has a file with its own.
type rules interface {
	// want adds the rows that planning a write needs, and wantEvent those that applying an event needs.
	want(r *Rows, w *region.Write)
	wantEvent(r *Rows, ev *region.Event)
	// plan makes events of a write.
	plan(p *Plan, w *region.Write) (region.Result, error)
	// apply merges an event into its row. It reports whether a row names the event from then on: otherwise that counts as merged.
	apply(c *Cycle, ev *region.Event, at crdt.Meta, deps crdt.Vector) (named bool)
	// join merges two rows of one key, either of which may be empty.
	join(j *joint, ours, theirs *Row)
}

// rulesOf returns nil for a class that this build does not know.
func rulesOf(c region.Class) rules {
	switch c {
	case region.Profile:
		return profile{}
	case region.Counter:
		return counter{}
	case region.Tags:
		return tags{}
	case region.Prefs:
		return prefs{}
	case region.Handle:
		return handle{}
	case region.Text:
		return texts{}
	case region.Stock:
		return stocks{}
	case region.Erasures:
		return erasures{}
	}
	return nil
}

// recordsOf returns the rules of a class that is region.Class.Deletable.
func recordsOf(c region.Class) records { return rulesOf(c).(records) }

// MaxDropped is about how many rows of deleted prefs and texts one transaction drops. The rows of wider records are hidden, and the
// garbage collector drops them in steps.
const MaxDropped = 500

// Basis is what a region knows of itself and its peers when a cycle begins.
type Basis struct {
	// Applied is what the region has applied, and Stable the part of it that every region has. Only the unmet logs of Stable matter.
	Applied, Stable crdt.Vector
	// Format is the newest one that the database has applied, as in Rows.
	Format format.Version
	// Generations is set if every region reads format.Generation.
	Generations bool
	// MaxDropped replaces the constant of that name, unless it is 0.
	MaxDropped int
}

// hideable returns the part of the applied writes whose rows a deletion may hide: all but those that it may spare.
func (b *Basis) hideable(d crdt.Deletion) crdt.Vector {
	v := b.Applied.Clone()
	for log := range v {
		if log.Unmet() && log != d.Origin {
			v[log] = min(v[log], d.Deps[log])
		}
	}
	return v
}

// Rows are those that a cycle reads and changes. A zero Cell is a row that does not exist.
type Rows struct {
	Profile  map[string]*Cell[crdt.Register]
	Counter  map[string]*Cell[crdt.Shares]
	Tags     map[Member]*Cell[crdt.Dots]
	Prefs    map[Member]*Cell[crdt.Register]
	Handle   map[string]*Cell[crdt.Register]
	Text     map[string]*text.Document    // which know themselves what has changed
	Stock    map[string]*Cell[crdt.Stock] // never changed in place
	Once     map[string]*Cell[Answer]
	Lives    map[region.Class]map[string]*Cell[Life]
	Erasures map[string]*Cell[*region.Erasure]

	// Sweep has the ranges whose hidden rows the cycle drops. The cycle changes no other rows of that class.
	Sweep Sweep

	// Format is the newest one that an applied event needs, from format.Deletion on; else 0. The database has needed it ever since.
	Format format.Version

	// Basis must be set before anything is wanted.
	Basis Basis

	unlisted  map[region.Ref]int           // how many members of records are wanted
	dropping  map[region.Ref]bool          // records that the cycle may delete, whose members are wanted as far as MaxDropped allows
	searching map[region.Ref]bool          // records whose hidden members the cycle reads, to find one that is not hidden
	searched  int                          // how many members of each of these it reads
	unseen    crdt.Vector                  // by unmet log, the entry after which the cycle needs all fields of the records that it may delete
	whole     map[region.Ref]bool          // records of which the cycle has all rows, or must drop all at once
	clearing  map[string]bool              // sets that the cycle may delete
	ends      map[region.Ref]region.Expiry // the earliest that a wanted write or event sets
}

// NewRows returns an empty set.
func NewRows() *Rows {
	return &Rows{
		Profile: map[string]*Cell[crdt.Register]{},
		Counter: map[string]*Cell[crdt.Shares]{},
		Tags:    map[Member]*Cell[crdt.Dots]{},
		Prefs:   map[Member]*Cell[crdt.Register]{},
		Handle:  map[string]*Cell[crdt.Register]{},
		Text:    map[string]*text.Document{},
		Once:    map[string]*Cell[Answer]{},
	}
}

// Len is the number of rows. A text counts as one.
func (r *Rows) Len() (n int) {
	for _, lives := range r.Lives {
		n += len(lives)
	}
	return n + len(r.Profile) + len(r.Counter) + len(r.Tags) + len(r.Prefs) + len(r.Handle) + len(r.Text) + len(r.Stock) + len(r.Once) + len(r.Erasures)
}

// Row is one row of a snapshot: a counter with every share, a tag with every dot, a whole text, or a part of a Life.
type Row struct {
	Class    region.Class
	Key      string
	Name     string        // a tag, or a field of prefs
	Part     string        // as in Life.Parts; "" if the row is none
	Register crdt.Register // of profile, prefs, handle and a part
	Counter  crdt.Shares
	Dots     crdt.Dots
	Runs     []text.Run // of a text, all of them
	Stock    crdt.Stock
	Erasure  *region.Erasure
}

// Compare orders rows by class, key and name, bytewise. The parts of a life come before the other rows of its key.
func (r *Row) Compare(s *Row) int {
	parts := strings.Compare(r.Part, s.Part)
	if r.Part == "" || s.Part == "" {
		parts = -parts
	}
	return cmp.Or(cmp.Compare(r.Class, s.Class), strings.Compare(r.Key, s.Key), parts, strings.Compare(r.Name, s.Name))
}

// String names the row in errors.
func (r *Row) String() string { return fmt.Sprintf("%s %q %q", r.Class, r.Key, r.Part+r.Name) }

func (r *Row) ref() region.Ref { return region.Ref{Class: r.Class, Key: r.Key} }

func (r *Row) member() Member { return Member{r.Key, r.Name} }

// blank is an empty row of the same key.
func (r *Row) blank() Row { return Row{Class: r.Class, Key: r.Key, Name: r.Name, Part: r.Part} }

// hasLives reports whether an explicit deletion wins against concurrent writes of a class. Otherwise it takes what its region had seen.
func hasLives(class region.Class) bool {
	return class == region.Profile || class == region.Prefs || class == region.Text
}
