package state

import (
	"slices"
	"strings"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/crdt/text"
	"github.com/pangea-db/pangea/region"
)

// A record is lost if a peer expires it while it is unexpired here, without having seen a local write to it or to its
// expiry. The region then lists its copy of the record as a conflict (expiry property 5).

// These limits bound the tags or fields in one such conflict, so that one log entry can restore them. Each counts with
// its record's key, as in the entry.
const maxLostMembers, maxLostBytes = 1000, 256 << 10

// lostRecord collects the rows of a record that a peer's event expires.
type lostRecord struct {
	region.Ref
	localRegion string
	applied     crdt.Vector
	expiry      crdt.Meta      // the write that set the record's expiry in this region
	expiredBy   crdt.Lifecycle // the peer's event; Expired is false if it sets an expiry instead of deleting

	unseenWrite crdt.Meta // a local write that expiredBy had not seen, or zero
	members     []string  // the JSON of each tag or field, or of the only value
	bytes       int
	truncated   bool
}

// outlasts reports whether a record with the given expiry counts as unexpired at the time now. The margin covers
// the difference between two regions' clocks, and records that expire early (expiry property 4).
func outlasts(expiry region.Expiry, now time.Time) bool {
	return expiry == "" || !expiry.Passed(now.Add(nearExpiryWindow))
}

// addRow adds one data row, which must not be soft-deleted.
func (l *lostRecord) addRow(row *Row) {
	switch r := row.Register; {
	case l.Class == region.Profile && !r.Empty():
		l.noteWrite(r.Meta)
		l.members = []string{r.Value}
	case l.Class == region.Prefs && !r.Empty() && !r.Null:
		l.noteWrite(r.Meta)
		l.addMember(jsonMember(row.MemberName, r))
	case l.Class == region.Tags && len(row.Dots) > 0:
		for _, add := range row.Dots {
			l.noteWrite(crdt.Meta{Origin: add.Origin, Seq: add.Seq, Ordinal: add.Ordinal})
		}
		l.addMember(jsonString(row.MemberName))
	case l.Class == region.Counter && formatCounter(row.Counter) != "0":
		for log := range row.Counter.Live() {
			l.noteLogHead(log) // A share does not store the position of its last increment.
		}
		l.members = []string{formatCounter(row.Counter)}
	case l.Class == region.Text:
		l.addText(text.New(slices.Clone(row.Runs)))
	}
}

func (l *lostRecord) addText(doc *text.Document) {
	for run := range doc.Runs() {
		if len(run.Removed) == 0 {
			l.noteWrite(crdt.Meta{Origin: run.Origin, Seq: run.Seq})
		}
	}
	if doc.Len() > 0 {
		l.members = []string{jsonString(doc.String())}
	}
}

func (l *lostRecord) addMember(member string) {
	size := len(l.Key) + len(member)
	if len(l.members) == maxLostMembers || l.bytes+size > maxLostBytes {
		l.truncated = true
		return
	}
	l.members, l.bytes = append(l.members, member), l.bytes+size
}

func (l *lostRecord) noteWrite(write crdt.Meta) {
	if write.Origin.Region == l.localRegion && write.Seq > l.unseenWrite.Seq && !l.expiredBy.Saw(write) {
		l.unseenWrite = write
	}
}

// noteLogHead assumes that the last entry of log has written to the record.
func (l *lostRecord) noteLogHead(log crdt.Origin) {
	l.noteWrite(crdt.Meta{Origin: log, Seq: l.applied[log]})
}

// listIn adds the record to the conflicts of delta if it is lost. The counts of events do not change.
func (l *lostRecord) listIn(delta *LedgerDelta) {
	if l.unseenWrite.Seq > 0 && l.expiredBy[0].Expired && (l.Class == region.Profile || l.Class == region.Text) {
		return // The deletion lists that write, which is the whole record.
	}
	if l.noteWrite(l.expiry); l.unseenWrite.Seq == 0 || len(l.members) == 0 && !l.truncated {
		return
	}
	c := Conflict{Class: l.Class, Member: Member{Key: l.Key}, expiryReason: region.ReasonExpired}
	if l.truncated {
		c.expiryReason = region.ReasonExpiredTruncated
	}
	c.Loser, c.Winner = crdt.Register{Meta: l.unseenWrite, Value: l.value()}, crdt.Register{Meta: l.expiredBy[0].Meta, Null: true}
	delta.Conflicts = append(delta.Conflicts, c)
}

// value returns the record as JSON.
func (l *lostRecord) value() string {
	members := strings.Join(l.members, ",")
	switch l.Class {
	case region.Prefs:
		return "{" + members + "}"
	case region.Tags:
		return "[" + members + "]"
	}
	return members
}

// listIfLost is called just before an event expires a record, and lists the record if it is lost.
func (c *Tx) listIfLost(ref region.Ref, event crdt.Deletion) {
	lifecycle, candidate := c.Rows.lifecycle(ref), c.Rows.lossCandidates[ref]
	if !candidate.requested || event.Origin.Region == c.localRegion || !outlasts(lifecycle.Expires(), c.now()) {
		return
	}
	l := lostRecord{Ref: ref, localRegion: c.localRegion, applied: c.Rows.Context.Applied, expiry: lifecycle.Expiry.Meta, expiredBy: crdt.Lifecycle{event}}
	if l.truncated = candidate.truncated; l.truncated {
		for log := range l.applied {
			l.noteLogHead(log)
		}
	}
	c.addLoadedRows(&l)
	l.listIn(&c.Ledger)
}

func (c *Tx) addLoadedRows(l *lostRecord) {
	switch l.Class {
	case region.Profile:
		l.addRow(&Row{Register: c.Rows.Profile[l.Key].New})
	case region.Counter:
		l.addRow(&Row{Counter: c.Rows.Counter[l.Key].New})
	case region.Text:
		l.addText(c.Rows.Text[l.Key])
	}
	for _, name := range c.loadedMemberNames(l.Class, l.Key) {
		m := Member{l.Key, name}
		if c.purgeSoftDeleted(l.Class, m); l.Class == region.Tags {
			l.addRow(&Row{MemberName: name, Dots: c.Rows.Tags[m].New})
		} else {
			l.addRow(&Row{MemberName: name, Register: c.Rows.Prefs[m].New})
		}
	}
}

// newLostRecord returns nil unless the snapshot expires the current record while that is unexpired here.
func (j *snapshotMerger) newLostRecord() *lostRecord {
	r := &j.currentRecord
	expiredBy := r.winningTombstones()
	switch deleted, _ := j.replicasMissingDeletion(); {
	case deleted && expiredBy[0].Expired:
	case !deleted && !outlasts(r.joinedLifecycle.Expires(), j.joinedAt):
		expiredBy = crdt.Lifecycle{{Meta: r.joinedLifecycle.Expiry.Meta}} // A snapshot does not say which writes an expiry had seen.
	default:
		return nil
	}
	if !outlasts(r.ours.Expires(), j.joinedAt) {
		return nil
	}
	return &lostRecord{Ref: r.Ref, localRegion: j.localRegion, applied: j.ourVersion, expiry: r.ours.Expiry.Meta, expiredBy: expiredBy}
}
