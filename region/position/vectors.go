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

// VectorMin returns the elementwise minimum of two vectors. The result has only the logs of the first vector.
func VectorMin(v, to crdt.Vector) crdt.Vector {
	low := make(crdt.Vector, len(v))
	for log, seq := range v {
		low[log] = min(seq, to[log])
	}
	return low
}

// lastEpoch returns the named region's highest epoch in the vector v, or 0 if the vector has no log of that region.
func lastEpoch(name string, v crdt.Vector) (epoch uint32) {
	for log := range v {
		if log.Region == name {
			epoch = max(epoch, log.Epoch)
		}
	}
	return epoch
}

// lastEpochAsVector returns a vector with only the named region's highest epoch in v, at position 0. That epoch is remembered so
// that a peer that has lost its database does not reuse it (I14).
func lastEpochAsVector(name string, v crdt.Vector) crdt.Vector {
	if epoch := lastEpoch(name, v); epoch > 0 {
		return crdt.Vector{{Region: name, Epoch: epoch}: 0}
	}
	return crdt.Vector{}
}

// mentionsRegion reports whether any of the vectors contains a log of the named region.
func mentionsRegion(name string, vectors ...crdt.Vector) bool {
	return slices.ContainsFunc(vectors, func(v crdt.Vector) bool { return lastEpoch(name, v) > 0 })
}
