package position

import (
	"slices"

	"github.com/pangea-db/pangea/crdt"
)

// vectorMax returns the elementwise maximum of a and b, and changes neither.
func vectorMax(a, b crdt.Vector) crdt.Vector {
	a = a.Clone()
	a.Join(b)
	return a
}

// VectorMin returns the elementwise minimum of v and to, restricted to the logs in v.
func VectorMin(v, to crdt.Vector) crdt.Vector {
	low := make(crdt.Vector, len(v))
	for log, seq := range v {
		low[log] = min(seq, to[log])
	}
	return low
}

// lastEpoch is the highest epoch of a region in v; 0 if v has none of its logs.
func lastEpoch(name string, v crdt.Vector) (epoch uint32) {
	for log := range v {
		if log.Region == name {
			epoch = max(epoch, log.Epoch)
		}
	}
	return epoch
}

// lastLog returns a vector with only the named region's highest epoch in v, at position 0. That epoch is remembered so
// that a peer that has lost its database does not reuse it (I14).
func lastLog(name string, v crdt.Vector) crdt.Vector {
	if epoch := lastEpoch(name, v); epoch > 0 {
		return crdt.Vector{{Region: name, Epoch: epoch}: 0}
	}
	return crdt.Vector{}
}

// mentions reports whether one of the vectors has a log of a region.
func mentions(name string, vectors ...crdt.Vector) bool {
	return slices.ContainsFunc(vectors, func(v crdt.Vector) bool { return lastEpoch(name, v) > 0 })
}
