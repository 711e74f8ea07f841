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

// recordCopy is a record as the region showed it before a merge that may expire it.
type recordCopy struct {
	region.Ref
	members   []string // the JSON of each tag or field, or of the only value
	bytes     int
	truncated bool
	// lastWrites has an element for each log that has written to the record or its expiry. A counter stores only the
	// position of each log's first increment.
	lastWrites map[crdt.Origin]crdt.Meta

	expiredBy        crdt.Lifecycle // the event that has expired the record during the merge, or nil
	expiredOnRequest bool           // that event sets an expiry which had passed when it was written
	deleted          bool           // the merge has ended the record's generation, so later events do not concern the copy
}

func newRecordCopy(ref region.Ref, lifecycle *Lifecycle) *recordCopy {
	return &recordCopy{Ref: ref, lastWrites: map[crdt.Origin]crdt.Meta{lifecycle.Expiry.Origin: lifecycle.Expiry.Meta}}
}

// outlasts reports whether a record with the given expiry counts as unexpired at the time now. The margin covers the
// difference between two regions' clocks, and records that expire early (expiry property 4).
func outlasts(expiry region.Expiry, now time.Time) bool {
	return expiry == "" || !expiry.Passed(now.Add(nearExpiryWindow))
}

// addRow adds one data row, which must not be soft-deleted.
func (c *recordCopy) addRow(row *Row) {
	switch r := row.Register; {
	case c.Class == region.Profile && !r.Empty():
		c.noteWrite(r.Meta)
		c.members = []string{r.Value}
	case c.Class == region.Prefs && !r.Empty() && !r.Null:
		c.noteWrite(r.Meta)
		c.addMember(jsonMember(row.MemberName, r))
	case c.Class == region.Tags && len(row.Dots) > 0:
		for _, add := range row.Dots {
			c.noteWrite(crdt.Meta{Origin: add.Origin, Seq: add.Seq, Ordinal: add.Ordinal})
		}
		c.addMember(jsonString(row.MemberName))
	case c.Class == region.Counter && row.Counter.Exists():
		for log := range row.Counter.Live() {
			c.noteWrite(crdt.Meta{Origin: log, Seq: row.Counter[log].Born})
		}
		c.members = []string{formatCounter(row.Counter)}
	case c.Class == region.Text:
		c.addText(text.New(slices.Clone(row.Runs)))
	}
}

func (c *recordCopy) addText(doc *text.Document) {
	for run := range doc.Runs() {
		if len(run.Removed) == 0 {
			c.noteWrite(crdt.Meta{Origin: run.Origin, Seq: run.Seq})
		}
	}
	if doc.Len() > 0 {
		c.members = []string{jsonString(doc.String())}
	}
}

func (c *recordCopy) addMember(member string) {
	size := len(c.Key) + len(member)
	if len(c.members) == maxLostMembers || c.bytes+size > maxLostBytes {
		c.truncated = true
		return
	}
	c.members, c.bytes = append(c.members, member), c.bytes+size
}

func (c *recordCopy) noteWrite(write crdt.Meta) {
	if write.Seq >= c.lastWrites[write.Origin].Seq {
		c.lastWrites[write.Origin] = write
	}
}

// unseenWrite returns a write of localRegion to the record that c.expiredBy had not seen, or zero. If the copy does not
// show a log's last write, it assumes the last entry of that log, unless a client has asked for the record to expire.
func (c *recordCopy) unseenWrite(localRegion string, applied crdt.Vector) crdt.Meta {
	for _, log := range applied.Origins() {
		write, written := c.lastWrites[log]
		if unknown := c.truncated || c.Class == region.Counter && written; unknown && !c.expiredOnRequest {
			write = crdt.Meta{Origin: log, Seq: applied[log]}
		}
		if log.Region == localRegion && write.Seq > 0 && !c.expiredBy.Saw(write) {
			return write
		}
	}
	return crdt.Meta{}
}

// value returns the record as JSON.
func (c *recordCopy) value() string {
	members := strings.Join(c.members, ",")
	switch c.Class {
	case region.Prefs:
		return "{" + members + "}"
	case region.Tags:
		return "[" + members + "]"
	}
	return members
}

// hasMembers reports whether records of the class consist of tags or fields. Any conflict of another class holds the
// whole record.
func hasMembers(class region.Class) bool { return class == region.Prefs || class == region.Tags }

// listIfLost adds a record to the conflicts if it is lost. applied is the region's vector before the merge. The counts of
// events do not change.
func (c *Tx) listIfLost(record *recordCopy, applied crdt.Vector) {
	if record == nil || record.expiredBy == nil || len(record.members) == 0 && !record.truncated {
		return
	}
	write := record.unseenWrite(c.localRegion, applied)
	if write.Seq == 0 {
		return
	}
	lost := Conflict{Class: record.Class, Member: Member{Key: record.Key}, expiryReason: region.ReasonExpired}
	if record.truncated {
		lost.expiryReason = region.ReasonExpiredTruncated
	}
	lost.Loser, lost.Winner = crdt.Register{Meta: write, Value: record.value()}, crdt.Register{Meta: record.expiredBy[0].Meta, Null: true}
	c.Ledger.Conflicts = append(c.Ledger.Conflicts, lost)
	c.Ledger.LostRecordClasses = append(c.Ledger.LostRecordClasses, record.Class)
}

// copyIfExpiredBySnapshot returns an empty copy of the current record if that is unexpired here and the snapshot
// expires it. Otherwise it returns nil.
func (j *snapshotMerger) copyIfExpiredBySnapshot() *recordCopy {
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
	record := newRecordCopy(r.Ref, &r.ours)
	record.expiredBy = expiredBy
	return record
}
