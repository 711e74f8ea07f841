package audit

import (
	"fmt"
	"slices"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/gen/history"
	"github.com/pangea-db/pangea/gen/workload"
	"github.com/pangea-db/pangea/region"
)

// judgeBooks: in each region committed = live + merged + verdicts, and of each class
// acknowledged ≤ committed ≤ acknowledged + unanswered since the run began (I9). Books that are
// gone are left out.
func (j *judgement) judgeBooks() {
	for _, name := range j.state.Regions {
		for _, row := range j.state.Ledgers[name] {
			ended := row.Live + row.Merged + row.Superseded + row.Concurrent + row.ClockSkew + row.Removed + row.Lost
			if _, own := logOf(row, name); own && row.Committed != ended {
				j.books.violate(fmt.Sprintf("%s has committed %d events of class %s in its log %s, and accounts for %d", name, row.Committed, row.Class, row.Origin, ended))
			}
		}
	}
	for _, class := range workload.Classes() {
		if class == workload.Handle && j.state.Unowned {
			continue
		}
		low, high := j.events(class)
		high += j.unsent(class)
		got := j.committed(j.state.Ledgers, class) - j.committed(j.header.Ledgers, class)
		if got < low {
			j.books.violate(fmt.Sprintf("class %v: the regions have committed %d events, and at least %d were acknowledged", class, got, low))
		}
		if got > high && !j.state.Shared {
			j.books.violate(fmt.Sprintf("class %v: the regions have committed %d events, and at most %d were sent: something counted twice, or somebody else wrote too", class, got, high))
		}
	}
}

// events are how many a class must have made, and how many it may have.
func (j *judgement) events(class workload.Class) (low, high int64) {
	gone := len(j.lost) > 0 || slices.ContainsFunc(j.state.Vector.Origins(), j.bookless)
	for _, o := range j.ops {
		if o.Class != class {
			continue
		}
		if !o.write() || o.ok() && (o.Kind == workload.Claim && o.Status != 201 || o.Kind == workload.Release && o.Status != 200) {
			if class == workload.Handle {
				high++ // a new owner may have made an earlier decision again before it told of it
			}
			continue
		}
		j.books.count(o)
		if o.ok() && class != workload.Handle && j.bookless(o.at.origin) {
			continue
		}
		high++
		if class == workload.Prefs {
			high += int64(max(len(fields(o.Arg))-1, 0))
		}
		if o.ok() && o.certain() && !(class == workload.Handle && gone) { // nobody knows in whose books a claim is
			low++
		}
	}
	return low, high
}

// reservations is how often a batch may reserve a name and give it up, whatever its answer: it tries again until its time is over.
const reservations = 32

// unsent is how many events ends, deletions and reservations may have made in a class, beyond one for each write.
func (j *judgement) unsent(class workload.Class) (n int64) {
	logs := int64(len(j.state.Vector) + len(j.state.Regions))
	for key, m := range j.cells.mortals {
		if key.class == class {
			n += m.unsent(logs)
		}
	}
	for _, o := range j.ops {
		if class == workload.Handle && o.Class == class && o.batched() {
			n += 2 * reservations
		}
	}
	return n
}

// bookless reports whether the books of a log are gone: with the disks of its region, or because that has left the world.
func (j *judgement) bookless(log crdt.Origin) bool {
	_, lost := j.lost[log]
	return lost || !slices.Contains(j.state.Regions, log.Region)
}

// committed is of a class, in all regions, each of which has the books of its own logs.
func (j *judgement) committed(books history.Ledgers, class workload.Class) (sum int64) {
	for name, rows := range books {
		for _, row := range rows {
			log, own := logOf(row, name)
			if own && !j.bookless(log) && row.Class == class.String() {
				sum += row.Committed
			}
		}
	}
	return sum
}

// logOf is the log that a row of a region's books is about, and whether it is the region's own.
func logOf(row region.LedgerRow, name string) (log crdt.Origin, own bool) {
	log, err := crdt.ParseOrigin(row.Origin)
	return log, err == nil && log.Region == name
}
