package position

import (
	"slices"

	"github.com/pangea-db/pangea/crdt"
)

// maxLogsPerVector is the number of logs above which a version vector is shortened for HTTP headers. A hundred logs fit in
// 2 KiB, and most servers accept 8 KiB of headers.
const maxLogsPerVector = 100

// ShortenVector returns a version vector that is equivalent to vec and fits in an HTTP header. Vectors grow because each
// restart during a partition may add a log.
//
// If vec has more than maxLogsPerVector logs, a log of an earlier epoch is omitted when another entry in vec depends on
// it. A region that has applied that entry has also applied the omitted log (I6).
func (v View) ShortenVector(vec crdt.Vector) crdt.Vector {
	local := v.local
	if len(vec) <= maxLogsPerVector || local == nil {
		return vec
	}
	var causes []EntryDeps
	for _, c := range local.EntryDepsByRegion {
		if vec[c.Position.Origin] >= c.Position.Seq {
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
		implied := func(c EntryDeps) bool { return c.Deps[log] >= seq }
		if log.Epoch >= last[log.Region] || !slices.ContainsFunc(causes, implied) {
			brief[log] = seq
		}
	}
	return brief
}

// ExpandVector undoes ShortenVector: it returns a copy of vec with the omitted logs that this region knows.
func (v View) ExpandVector(vec crdt.Vector) crdt.Vector {
	if v.local == nil {
		return vec
	}
	whole := vec.Clone()
	for _, c := range v.local.EntryDepsByRegion {
		for log, seq := range c.Deps {
			if _, named := vec[log]; !named && vec[c.Position.Origin] >= c.Position.Seq && log.Epoch < lastEpoch(log.Region, vec) {
				whole[log] = max(whole[log], seq)
			}
		}
	}
	return whole
}
