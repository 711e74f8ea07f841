package state

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/crdt/text"
	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/index"
)

// classRules defines how writes, events and snapshots change the rows of one class. Each class implements it in its own
// file.
type classRules interface {
	// addWriteReads and addEventReads extend the read set by the rows needed to plan w or to apply ev.
	addWriteReads(r *Rows, w *region.Write)
	addEventReads(r *Rows, ev *region.Event)
	// plan turns the local write w into events.
	plan(p *Plan, w *region.Write) (region.Result, error)
	// apply merges an event into its row. It returns true if the event remains identifiable, like a register write, so
	// that the ledger can count its later outcome. It returns false if the event is folded into an aggregate, like a
	// counter increment.
	apply(c *Tx, ev *region.Event, at crdt.Meta, deps crdt.Vector) (remainsIdentifiable bool)
	// join merges two rows of one key, either of which may be empty.
	join(j *snapshotMerger, ours, theirs *Row)
}

// rulesOf returns the rules of class c, or nil if this build does not know the class.
func rulesOf(c region.Class) classRules {
	switch c {
	case region.Profile:
		return profileRules{}
	case region.Counter:
		return counterRules{}
	case region.Tags:
		return tagRules{}
	case region.Prefs:
		return prefsRules{}
	case region.Handle:
		return handleRules{}
	case region.Text:
		return textRules{}
	case region.Stock:
		return stockRules{}
	case region.Erasures:
		return erasureRules{}
	}
	return nil
}

// deletionRulesOf returns the deletion rules of class c, which must be deletable.
func deletionRulesOf(c region.Class) deletionRules { return rulesOf(c).(deletionRules) }

// MaxPurgedRowsPerTx is the approximate number of rows of deleted prefs and texts that one transaction drops. The rows of
// larger records are only soft-deleted, and the garbage collector drops them in steps, so that a deletion does not stall the
// writer.
const MaxPurgedRowsPerTx = 500

// TxContext is the replication state of the region at the start of a transaction.
type TxContext struct {
	// Applied is the version vector that this region has applied. Stable is the one that all regions have applied.
	Applied, Stable crdt.Vector
	// Format is the newest log format version among the events that the database has applied.
	Format format.Version
	// GenerationsEnabled is true if every region's build supports format.Generation, so that this region may use that
	// format's rules for deletion and expiry.
	GenerationsEnabled bool
	// Now is the time at which the transaction evaluates expiries.
	Now time.Time
	// ClockUncertainty is how much later than Now it may be, if no majority of the regions' clocks agrees.
	ClockUncertainty time.Duration
	// MaxPurgedRowsPerTx limits the rows of deleted records that the transaction drops. Zero selects the package
	// constant of the same name.
	MaxPurgedRowsPerTx int
}

// softDeletableUpTo returns the version vector up to which d may mark rows as deleted without reading them. The vector
// excludes concurrent writes that may survive the deletion (crdt.Lifecycle.Spares).
func (b *TxContext) softDeletableUpTo(d crdt.Deletion) crdt.Vector {
	v := b.Applied.Clone()
	for log := range v {
		if log.Unsynced() && log != d.Origin {
			v[log] = min(v[log], d.Deps[log])
		}
	}
	return v
}

// Rows is the read set of a transaction, together with the transaction's changes. The caller adds the keys, the store
// loads the values, and a Tx modifies them. A zero RowChange stands for a row that does not exist.
type Rows struct {
	Profile     map[string]*RowChange[crdt.Register]
	Counter     map[string]*RowChange[crdt.Shares]
	Tags        map[Member]*RowChange[crdt.Dots]
	Prefs       map[Member]*RowChange[crdt.Register]
	Handle      map[string]*RowChange[crdt.Register]
	Text        map[string]*text.Document         // documents track their own changes, so no old value is kept
	Stock       map[string]*RowChange[crdt.Stock] // the values are replaced, never modified in place
	Idempotency map[string]*RowChange[StoredResult]
	Lifecycles  map[region.Class]map[string]*RowChange[Lifecycle]
	Erasures    map[string]*RowChange[*region.Erasure]

	WholePrefs map[string]WholePrefs

	// Sweep lists the key ranges from which the transaction purges soft-deleted rows. The transaction must not change
	// any other rows of the same data class.
	Sweep SoftDeleteSweep

	// IndexChange is set if the transaction creates, builds or drops an index. It must then change no rows.
	IndexChange *index.Change

	// IsBulk is true if the transaction applies large batches of any region, or a backlog. The records that it creates are not cached.
	IsBulk bool

	// RewritesPrefs asks the store to write the prefs records in Lifecycles again, unchanged, if that saves space.
	RewritesPrefs bool

	// NewestAppliedFormat is the newest format among the applied events, or 0 if all are older than format.Deletion. After the
	// commit, only builds that read this format can use the database.
	NewestAppliedFormat format.Version

	// Context must be set before any row is added to the read set.
	Context TxContext

	memberListLimits       map[region.Ref]int           // for each record, the maximum number of its tags or fields to load
	pendingPrefsDeletions  map[region.Ref]bool          // prefs records that the transaction may delete; their fields are loaded if they fit the row budget
	needsExistenceScan     map[region.Ref]bool          // records whose existence check must scan past soft-deleted tags or fields to find a live one
	existenceScanLimit     int                          // the maximum number of tags or fields that an existence check scans in one record
	loadFieldsWrittenAfter crdt.Vector                  // fields written after these log positions may survive their record's deletion, and must be loaded
	fullyLoadedRecords     map[region.Ref]bool          // records whose deletion drops all rows at once, normally because all are loaded
	pendingSetDeletions    map[region.Ref]bool          // the sets that the transaction may delete
	expiringRecords        []region.Ref                 // the record of each merged event that deletes it as expired, or sets an expiry that has passed
	recordCopies           map[region.Ref]*recordCopy   // those of expiringRecords that are unexpired before the merge
	pendingExpiries        map[region.Ref]region.Expiry // the earliest expiry that a write or event of the transaction sets on each record
}

// NewRows returns an empty read set.
func NewRows() *Rows {
	return &Rows{
		Profile:     map[string]*RowChange[crdt.Register]{},
		Counter:     map[string]*RowChange[crdt.Shares]{},
		Tags:        map[Member]*RowChange[crdt.Dots]{},
		Prefs:       map[Member]*RowChange[crdt.Register]{},
		Handle:      map[string]*RowChange[crdt.Register]{},
		Text:        map[string]*text.Document{},
		Idempotency: map[string]*RowChange[StoredResult]{},
	}
}

// Len returns the number of rows. A whole text counts as one row.
func (r *Rows) Len() (n int) {
	for _, lifecycles := range r.Lifecycles {
		n += len(lifecycles)
	}
	return n + len(r.Profile) + len(r.Counter) + len(r.Tags) + len(r.Prefs) + len(r.Handle) + len(r.Text) + len(r.Stock) + len(r.Idempotency) + len(r.Erasures)
}

// Row is one row of a snapshot, such as a whole counter, one tag of a set, a whole text, or one item of a record's
// deletion and expiry metadata.
type Row struct {
	Class            region.Class
	Key              string
	MemberName       string        // the tag, or the name of the prefs field
	LifecycleRowName string        // which item of the record's deletion and expiry metadata this row holds; "" for a data row
	Register         crdt.Register // the value of a last-writer-wins row: a profile, a prefs field, a handle, or Lifecycle metadata
	Counter          crdt.Shares
	Dots             crdt.Dots
	Runs             []text.Run // all runs of a text
	Stock            crdt.Stock
	Erasure          *region.Erasure
}

// Compare orders rows bytewise by class, key and name. A record's Lifecycle rows sort before its data rows.
func (r *Row) Compare(s *Row) int {
	parts := strings.Compare(r.LifecycleRowName, s.LifecycleRowName)
	if r.LifecycleRowName == "" || s.LifecycleRowName == "" {
		parts = -parts
	}
	return cmp.Or(cmp.Compare(r.Class, s.Class), strings.Compare(r.Key, s.Key), parts, strings.Compare(r.MemberName, s.MemberName))
}

// String identifies the row in error messages.
func (r *Row) String() string {
	return fmt.Sprintf("%s %q %q", r.Class, r.Key, r.LifecycleRowName+r.MemberName)
}

func (r *Row) ref() region.Ref { return region.Ref{Class: r.Class, Key: r.Key} }

func (r *Row) member() Member { return Member{r.Key, r.MemberName} }

// keyOnly returns a row with the same key as r and no value.
func (r *Row) keyOnly() Row {
	return Row{Class: r.Class, Key: r.Key, MemberName: r.MemberName, LifecycleRowName: r.LifecycleRowName}
}

// deletionBeatsConcurrentWrites reports whether an explicit deletion wins against concurrent writes in class. In the other classes, a
// deletion removes only the writes that it had observed.
func deletionBeatsConcurrentWrites(class region.Class) bool {
	return class == region.Profile || class == region.Prefs || class == region.Text
}
