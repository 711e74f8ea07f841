package node

import (
	"context"
	"errors"
	"time"

	"github.com/pangea-db/pangea/crdt"
)

const (
	// shortAge is the log_age below which logs are trimmed in each round.
	shortAge = 100 * time.Second
	// trimEntries bounds the entries that one statement deletes.
	trimEntries = 1000
)

// trimLogs deletes entries that every registered peer has applied (I4). They stay for a tenth of log_age, unless room is short.
// Then whole partitions go. Entries whose partition is not full go one by one, at half of that age.
func (k *keeper) trimLogs(ctx context.Context) error {
	n, view := k.node, k.node.tracker.Look()
	age, now, applied := n.cfg.Topology.Retention.Age(), view.WorldClock(), view.AppliedByAll()
	settled, short := k.marks.add(applied, time.Now(), age/10), view.Local().Full || k.space.Load().logsFull()
	var errs []error
	for log, seq := range applied {
		if !short {
			seq = min(seq, settled[log])
		}
		if ended := view.LogEnded(log); ended || k.floors[log] <= seq {
			_, err := n.store.DropBelow(ctx, log, seq+1, ended)
			errs = append(errs, err)
		}
		if k.floors[log] > seq {
			continue
		}
		errs = append(errs, repeat(trimEntries, func() (int64, error) {
			return n.store.DeleteAged(ctx, log, seq+1, now.Add(-age/2), now.Add(age/4), trimEntries)
		}))
	}
	return errors.Join(errs...)
}

// logsFull reports whether outbox and inbox take more than peer_bytes.
func (s *space) logsFull() bool {
	var size, limit int64
	for _, store := range s.stores {
		if store.Name == "outbox" || store.Name == "inbox" {
			size, limit = size+store.Size, store.Limit
		}
	}
	return size > limit
}

// marks are what all regions had applied at some times, the oldest first.
type marks []mark

type mark struct {
	at      time.Time
	applied crdt.Vector
}

// add records a vector, and returns the latest one that is at least as old as age; nil if there is none.
func (m *marks) add(applied crdt.Vector, now time.Time, age time.Duration) crdt.Vector {
	if last := len(*m) - 1; last < 0 || now.Sub((*m)[last].at) >= age/20 {
		*m = append(*m, mark{now, applied})
	}
	for len(*m) > 1 && now.Sub((*m)[1].at) >= age {
		*m = (*m)[1:]
	}
	if now.Sub((*m)[0].at) < age {
		return nil
	}
	return (*m)[0].applied
}
