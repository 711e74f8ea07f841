package store

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/bulk"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
)

// queueReadIdempotency queues a query for the stored result of each idempotency key in the map cells, and puts the
// results into that map. It skips the keys that are known to be new.
func (w *Session) queueReadIdempotency(b *pgx.Batch, cells map[string]*state.RowChange[state.StoredResult]) {
	if len(cells) == 0 {
		return
	}
	w.keyWindow.queueRenewalIfDue(b, time.Now())
	keys := slices.DeleteFunc(slices.Collect(maps.Keys(cells)), w.keyWindow.knownAbsent)
	if len(keys) == 0 {
		return
	}
	b.Queue(`select key, hash, outcome, value, vector, position, seq from idempotency where key = any($1)`, keys).Query(func(rows pgx.Rows) error {
		var (
			key, vector, position string
			hash                  []byte
			r                     = region.Result{Replayed: true}
		)
		_, err := pgx.ForEachRow(rows, []any{&key, &hash, &r.Outcome, &r.Value, &vector, &position, &r.Position.Seq}, func() (err error) {
			r.Position.Origin = crdt.Origin{}
			if position != "" {
				r.Position.Origin, err = crdt.ParseOrigin(position)
			}
			if err == nil {
				r.Vector, err = crdt.ParseVector(vector)
			}
			if err != nil {
				return fmt.Errorf("idempotency key %q: %w", key, err)
			}
			a := state.StoredResult{Hash: region.Checksum(hash), Result: r}
			if len(hash) > len(a.Hash) {
				a.Flags = region.RequestFlags(hash[len(a.Hash)])
			}
			*cells[key] = state.RowChange[state.StoredResult]{Old: a, New: a}
			return nil
		})
		return err
	})
}

var insertIdempotency = bulk.Insert("idempotency", "key text, hash bytea, outcome bigint, value text, vector text, position text, seq bigint")

// queueWriteIdempotency queues an insert of the result for each new idempotency key. The request's flags are appended
// to its hash as one byte, which older builds ignore.
func (w *Session) queueWriteIdempotency(b *bulk.Batch, cells map[string]*state.RowChange[state.StoredResult]) {
	for key, cell := range cells {
		if cell.Old.KeyAlreadyUsed() || !cell.New.KeyAlreadyUsed() {
			continue
		}
		w.keyWindow.add(key)
		r, origin := cell.New.Result, ""
		if r.Position.Seq != 0 {
			origin = r.Position.Origin.String()
		}
		b.Add(insertIdempotency, key, append(cell.New.Hash[:], byte(cell.New.Flags)), int64(r.Outcome), r.Value, r.Vector.String(), origin, r.Position.Seq)
	}
}
