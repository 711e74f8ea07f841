package audit

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/gen/history"
	"github.com/pangea-db/pangea/gen/measure"
	"github.com/pangea-db/pangea/gen/workload"
)

// Gone is an acknowledged write that was lost with the disks of the only region that had it,
// which X-Ack: local permits.
type Gone struct {
	history.Record
	Age time.Duration `json:"age_ns"` // since it was acknowledged, when the region last answered
}

// lostLogs are the former logs that may have ended with disks, up to where they end.
func (j *judgement) lostLogs() crdt.Vector {
	lost := crdt.Vector{}
	for _, o := range j.ops {
		for log := range o.seen {
			if log.Epoch != j.state.Epochs[log.Region] && j.state.Lost(log) {
				lost[log] = j.state.Vector[log]
			}
		}
	}
	return lost
}

// lostBooks finds the logs whose region has lost its disks since, up to where they end. The books
// go with the disks: then a former log of the region has more increments than its books say.
// Other ends of a log leave them alone.
func (j *judgement) lostBooks() crdt.Vector {
	missing := map[crdt.Origin]int64{}
	for _, o := range j.ops {
		if o.ok() && o.Class == workload.Counter && o.write() && o.at.seq <= j.state.Vector[o.at.origin] {
			missing[o.at.origin]++
		}
	}
	book := func(books history.Ledgers, sign int64) {
		for name, rows := range books {
			for _, row := range rows {
				if log, own := logOf(row, name); own && row.Class == workload.Counter.String() {
					missing[log] += sign * row.Committed
				}
			}
		}
	}
	book(j.header.Ledgers, 1)
	book(j.state.Ledgers, -1)
	lost := crdt.Vector{}
	for log, n := range missing {
		if n > 0 && log.Epoch < j.state.Epochs[log.Region] {
			lost[log] = j.state.Vector[log]
		}
	}
	return lost
}

// absentLogs are the lost logs up to what other regions had shown of them when their region began the next one. An
// older copy of its disks may have brought more back later.
func (j *judgement) absentLogs() crdt.Vector {
	ended, absent := map[crdt.Origin]int64{}, crdt.Vector{}
	for log := range j.lost {
		ended[log], absent[log] = math.MaxInt64, 0
		for _, o := range j.ops {
			if lastEpoch(o.seen, log.Region) > log.Epoch {
				ended[log] = min(ended[log], o.End)
			}
		}
	}
	for _, o := range j.ops {
		for log, end := range ended {
			if o.By != log.Region && o.End < end {
				absent[log] = max(absent[log], o.seen[log])
			}
		}
	}
	return absent
}

func lastEpoch(v crdt.Vector, region string) (epoch uint32) {
	for log := range v {
		if log.Region == region {
			epoch = max(epoch, log.Epoch)
		}
	}
	return epoch
}

// undo forgets what an older copy of a region's disks has undone, if the log went on under the same name: nobody else had
// heard of it, and its numbers were used again. Such writes count as unanswered, and answers as if they had not shown it.
func undo(ops []*operation, state *State) {
	byLog := map[crdt.Origin][]*operation{} // what its region answered
	for _, o := range ops {
		if o.seen != nil && state.Lost(o.at.origin) {
			byLog[o.at.origin] = append(byLog[o.at.origin], o)
		}
	}
	for log, answers := range byLog {
		stands := uint64(math.MaxUint64) // the last entry that all later answers leave in place
		if log.Epoch == state.Epochs[log.Region] {
			stands = state.Vector[log]
		}
		shown := shownByOthers(ops, log)
		later := slices.SortedFunc(slices.Values(answers), func(a, b *operation) int { return cmp.Compare(b.Start, a.Start) })
		for _, o := range slices.SortedFunc(slices.Values(answers), func(a, b *operation) int { return cmp.Compare(b.End, a.End) }) {
			for ; later[0].Start > o.End; later = later[1:] { // o itself is never later
				stands = min(stands, max(later[0].before(), shown(later[0].Start)))
			}
			o.undo(log, stands)
		}
	}
}

// shownByOthers returns a function that tells the last entry of a log that other regions had shown before a time.
func shownByOthers(ops []*operation, log crdt.Origin) func(before int64) uint64 {
	ends, seqs := []int64{}, []uint64{0}
	for _, o := range slices.SortedFunc(slices.Values(ops), func(a, b *operation) int { return cmp.Compare(a.End, b.End) }) {
		if o.By != log.Region && o.Class != workload.Handle && o.seen[log] > seqs[len(ends)] { // a handle has its owner's vector
			ends, seqs = append(ends, o.End), append(seqs, o.seen[log])
		}
	}
	return func(before int64) uint64 {
		n, _ := slices.BinarySearch(ends, before)
		return seqs[n]
	}
}

// before is the most that the log of o's region had when o was sent.
func (o *operation) before() uint64 {
	if o.certain() {
		return o.at.seq - 1
	}
	return o.at.seq
}

// undo forgets what o has of the log after the entry that stands.
func (o *operation) undo(log crdt.Origin, stands uint64) {
	if o.at.seq <= stands {
		return
	}
	o.undone = o.seen.Clone()
	o.seen[log] = stands
	if sent := o.sent(); sent[log] > stands { // the answer had that too
		sent[log] = stands
		o.Min = sent.String()
	}
	if o.write() && cmp.Or(o.Ack, "local") == "local" {
		o.Outcome = measure.Unanswered
	}
}

// judgeGone finds the acknowledged writes that were lost with disks. A peer had those with
// X-Ack: peer, so they must still be there. The entry of an edit of a text may be an earlier one
// than those that are lost.
func (j *judgement) judgeGone() {
	last := map[crdt.Origin]int64{}
	for _, o := range j.ops {
		last[o.at.origin] = max(last[o.at.origin], o.End)
	}
	for _, o := range j.ops {
		end, lost := j.lost[o.at.origin]
		switch {
		case !lost || o.at.seq <= end || !o.write():
		case o.Class == workload.Handle || rulesOf(o.Class).ahead || cmp.Or(o.Ack, "local") == "local":
			if o.certain() {
				j.gone = append(j.gone, Gone{Record: *o.Record, Age: time.Duration(last[o.at.origin] - o.End)})
			}
		default:
			j.final(o.Class).violate(fmt.Sprintf("%v: a write with X-Ack: %s is lost with the disks of %s", o.place(), o.Ack, o.By), o)
		}
	}
}

// left is v without what was lost with disks: nobody is promised that any more.
func (j *judgement) left(v crdt.Vector) crdt.Vector { return lower(v, j.lost) }

func lower(v, ends crdt.Vector) crdt.Vector {
	for log, end := range ends {
		if v[log] > end {
			v[log] = end
		}
	}
	return v
}
