package applier

import "github.com/pangea-db/pangea/region"

// logTail identifies the last stored entry of a log.
type tail struct {
	seq uint64
	sum region.Checksum
}

// entryOrder says how a received entry relates to the stored log.
type verdict uint8

const (
	accept    verdict = iota // the entry directly follows the stored log
	duplicate                // the entry is already stored
	gap                      // entries are missing between the stored log and this entry
	fork                     // the entry does not match the stored checksum chain (I14)
)

// classify returns how e relates to the log that ends at t. It is the applier's only check of ordering (I5), and relies
// on sequence numbers and checksums, not on guarantees of the transport.
func (t tail) judge(e *region.Entry) verdict {
	switch {
	case e.Seq > t.seq+1:
		return gap
	case e.Seq == t.seq+1 && e.Follows(t.sum):
		return accept
	case e.Seq == t.seq+1, e.Seq == t.seq && e.Checksum != t.sum:
		return fork
	default:
		return duplicate
	}
}
