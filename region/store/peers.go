package store

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// Peer is the stored replication state of another region.
type Peer struct {
	Region     string
	Registered bool      // whether log entries are retained until the peer has applied them (I4)
	Reported   time.Time // time of the peer's last report, or of its registration if it never reported
	Head       region.Position
	Stored     crdt.Vector
	Applied    crdt.Vector
}

// Peers registers any of names that are new, and then returns all stored peers, including those not in names.
func (s *Store) Peers(ctx context.Context, names []string) ([]Peer, error) {
	if _, err := s.pool.Exec(ctx, `insert into peer (region) select unnest($1::text[]) on conflict do nothing`, names); err != nil {
		return nil, wrapUnavailable("register peers", err)
	}
	rows, _ := s.pool.Query(ctx, "select region, registered, reported, stored, applied from peer")
	peers, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (p Peer, err error) {
		var stored, applied string
		if err = row.Scan(&p.Region, &p.Registered, &p.Reported, &stored, &applied); err == nil {
			p.Stored, err = crdt.ParseVector(stored)
		}
		if err == nil {
			p.Applied, err = crdt.ParseVector(applied)
		}
		return p, err
	})
	return peers, wrapUnavailable("read peers", err)
}

// SavePeers inserts or updates peers. A zero Head, as of a peer that has not reported yet, leaves the stored head
// unchanged.
func (s *Store) SavePeers(ctx context.Context, peers []Peer) error {
	batch := &pgx.Batch{}
	// Commit asynchronously: losing the last second of peer progress in a crash only delays the work that waits for it.
	batch.Queue("select set_config('synchronous_commit', 'off', true)")
	for _, p := range peers {
		head := ""
		if p.Head.Origin != (crdt.Origin{}) {
			head = crdt.Vector{p.Head.Origin: p.Head.Seq}.String()
		}
		batch.Queue(`insert into peer (region, registered, reported, head, stored, applied) values ($1, $2, $3, $4, $5, $6) on conflict (region) do update
			set registered = $2, reported = $3, head = coalesce(nullif($4, ''), peer.head), stored = $5, applied = $6`,
			p.Region, p.Registered, p.Reported, head, p.Stored.String(), p.Applied.String())
	}
	return wrapUnavailable("save peers", s.pool.SendBatch(ctx, batch).Close())
}
