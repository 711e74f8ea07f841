package store

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/region"
)

// Peer is the stored replication state of another region.
type Peer struct {
	Region            string
	HoldsLogRetention bool           // whether log entries are retained until the peer has applied them (I4)
	LastReportAt      time.Time      // time of the peer's last status report, or of its registration if it has sent none
	Format            format.Version // the newest format that the peer read at that time; 0 if unknown
	LogHead           region.Position
	StoredUpTo        crdt.Vector
	AppliedUpTo       crdt.Vector
}

// RegisterAndListPeers adds a row for each of the named regions that has none. It then returns all stored peers, including those that
// were not named.
func (s *Store) RegisterAndListPeers(ctx context.Context, names []string) ([]Peer, error) {
	if _, err := s.pool.Exec(ctx, `insert into peer (region) select unnest($1::text[]) on conflict do nothing`, names); err != nil && !IsReadOnly(err) {
		return nil, wrapUnavailable("register peers", err)
	}
	rows, _ := s.pool.Query(ctx, "select region, registered, reported, case when format_reported = reported then format else 0 end, stored, applied from peer")
	peers, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (p Peer, err error) {
		var stored, applied string
		if err = row.Scan(&p.Region, &p.HoldsLogRetention, &p.LastReportAt, &p.Format, &stored, &applied); err == nil {
			p.StoredUpTo, err = crdt.ParseVector(stored)
		}
		if err == nil {
			p.AppliedUpTo, err = crdt.ParseVector(applied)
		}
		return p, err
	})
	return peers, wrapUnavailable("read peers", err)
}

// SavePeers inserts or updates the peers' rows. A zero LogHead leaves the stored log head unchanged.
func (s *Store) SavePeers(ctx context.Context, peers []Peer) error {
	batch := &pgx.Batch{}
	// Commit asynchronously: if a crash loses this update, peers merely appear to lag.
	batch.Queue("select set_config('synchronous_commit', 'off', true)")
	for _, p := range peers {
		head := ""
		if p.LogHead.Origin != (crdt.Origin{}) {
			head = crdt.Vector{p.LogHead.Origin: p.LogHead.Seq}.String()
		}
		batch.Queue(`insert into peer (region, registered, reported, head, stored, applied, format, format_reported) values ($1, $2, $3, $4, $5, $6, $7, $3) on conflict (region) do update
			set registered = $2, reported = $3, head = coalesce(nullif($4, ''), peer.head), stored = $5, applied = $6, format = $7, format_reported = $3`,
			p.Region, p.HoldsLogRetention, p.LastReportAt, head, p.StoredUpTo.String(), p.AppliedUpTo.String(), int16(p.Format))
	}
	return wrapUnavailable("save peers", s.pool.SendBatch(ctx, batch).Close())
}
