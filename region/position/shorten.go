package position

import (
	"slices"

	"github.com/pangea-db/pangea/crdt"
)

// longVector is how many logs a vector may name before Shorten shortens it. A hundred fit
// 2 KiB, and most servers accept 8 KiB of headers.
const longVector = 100

// Shorten shortens vec for a header: each restart while a peer is away may end a log, and vec names them all. If
// there are more than longVector, it omits former logs that an entry in vec depends on. Who has applied
// that entry has applied them too (I6).
func (v View) Shorten(vec crdt.Vector) crdt.Vector {
	local := v.local
	if len(vec) <= longVector || local == nil {
		return vec
	}
	var causes []Cause
	for _, c := range local.Causes {
		if vec[c.At.Origin] >= c.At.Seq {
			causes = append(causes, c)
		}
	}
	last := map[string]uint32{}
	for log, seq := range vec {
		if seq > 0 {
			last[log.Region] = max(last[log.Region], log.Epoch)
		}
	}
	brief := crdt.Vector{}
	for log, seq := range vec {
		implied := func(c Cause) bool { return c.Deps[log] >= seq }
		if log.Epoch >= last[log.Region] || !slices.ContainsFunc(causes, implied) {
			brief[log] = seq
		}
	}
	return brief
}

// Lengthen adds to vec what Shorten may have omitted, as far as this region can tell. It does not change vec.
func (v View) Lengthen(vec crdt.Vector) crdt.Vector {
	if v.local == nil {
		return vec
	}
	whole := vec.Clone()
	for _, c := range v.local.Causes {
		for log, seq := range c.Deps {
			if _, named := vec[log]; !named && vec[c.At.Origin] >= c.At.Seq && log.Epoch < lastEpoch(log.Region, vec) {
				whole[log] = max(whole[log], seq)
			}
		}
	}
	return whole
}
