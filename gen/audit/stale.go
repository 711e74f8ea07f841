package audit

import (
	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/gen/history"
	"github.com/pangea-db/pangea/gen/workload"
)

// StaleReads returns the reads that miss a write covered by the required version vector. It checks only the reads that
// pass the filter wanted.
func StaleReads(h *history.History, required crdt.Vector, wanted func(*history.Record) bool) (stale []*history.Record, err error) {
	ops, err := parseHistory(h)
	if err != nil {
		return nil, err
	}
	j := &checker{writeIndex: newWriteIndex(ops, DefaultMaxClockSkew)}
	for _, o := range ops {
		if o.isRead() && o.succeeded() && o.Class != workload.Handle && wanted(o.Record) {
			if f := j.checkRead(o, required); f != nil && !f.showsUnsentWrite {
				stale = append(stale, o.Record)
			}
		}
	}
	return stale, nil
}
