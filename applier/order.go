package applier

import "github.com/pangea-db/pangea/region"

// logTail identifies the last stored entry of a log.
type logTail struct {
	seq      uint64
	checksum region.Checksum
}

// entryContinuity says how a received entry relates to the stored log.
type entryContinuity uint8

const (
	entryIsNextInLog entryContinuity = iota // the entry directly follows the stored log
	entryDuplicate                          // the entry is already stored
	entryAfterGap                           // entries are missing between the stored log and this entry
	entryForked                             // the entry does not match the stored checksum chain (I14)
)

// classify reports whether the entry e is the next entry of the log, a duplicate, after a gap, or forked. This is the
// applier's only check of ordering (I5). It relies on sequence numbers and checksums, not on the transport.
func (t logTail) classify(e *region.Entry) entryContinuity {
	switch {
	case e.Seq > t.seq+1:
		return entryAfterGap
	case e.Seq == t.seq+1 && e.ExtendsChecksumChain(t.checksum):
		return entryIsNextInLog
	case e.Seq == t.seq+1, e.Seq == t.seq && e.Checksum != t.checksum:
		return entryForked
	default:
		return entryDuplicate
	}
}
