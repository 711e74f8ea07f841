package simulation

import (
	"cmp"
	"context"
	"slices"

	"github.com/pangea-db/pangea/crdt/text"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/store"
	"github.com/pangea-db/pangea/region/writer"
)

// look reads all that a region has.
func (w *pair) look(p *party) {
	ctx, s := context.Background(), p.session
	w.logf("head %+v, suspicion %v, world %+v, positions %+v, escrow account %+v, synced %t, stable %s", s.Head(), s.RollbackSuspicion(), s.Membership(), s.Positions(), s.EscrowAccount(), s.SyncedWithPeers(), s.UnsyncedLogsStableUpTo())
	must(w.t, p.store.Snapshot(ctx, func(all writer.Snapshot) error {
		all.Header.EstimatedRows = 0
		w.logf("snapshot %+v", all.Header)
		for row, err := range all.Rows { // whose runs come in any order
			row.Runs = slices.SortedFunc(slices.Values(row.Runs), func(a, b text.Run) int { return cmp.Compare(a.Place, b.Place) })
			w.logf("%+v %v", row, err)
		}
		for r, err := range all.UnappliedEntries {
			w.logf("entry %d %x waits %v", r.Seq, r.Payload, err)
		}
		return nil
	}))
	ledger, err := p.store.Ledger(ctx)
	slices.SortFunc(ledger, func(a, b region.LedgerRow) int {
		return cmp.Or(cmp.Compare(a.Origin, b.Origin), cmp.Compare(a.Class, b.Class))
	})
	for _, row := range ledger {
		w.logf("ledger %+v", row)
	}
	floors, errFloors := p.store.FirstRetainedSeqs(ctx)
	w.logf("%v, floors %s, %v", failure(err), floors, failure(errFloors))
	for _, log := range floors.Origins() {
		from := max(1, floors[log]-uint64(w.chance.IntN(2)))
		records, err := p.store.ReadLog(ctx, log, from, w.chance.IntN(1000))
		w.logf("%s from %d: %x, %v", log, from, records, failure(err))
		e, known, err := s.ReadLogEntry(ctx, log, from)
		w.logf("its entry there: %t, %v", known, failure(err))
		if known {
			w.logf("its checksum: %s", e.Checksum)
		}
	}
	w.lookAside(p)
	w.readPages(p)
	w.queryIndexes(p)
	for _, key := range []string{"a", "B", "é", "a b", "none"} {
		w.read(p, key)
	}
}

// lookAside reads what others than the writer's commits store.
func (w *pair) lookAside(p *party) {
	peers, err := p.store.RegisterAndListPeers(context.Background(), []string{"ap"})
	slices.SortFunc(peers, func(a, b store.Peer) int { return cmp.Compare(a.Region, b.Region) })
	for _, peer := range peers {
		if peer.Region == "ap" {
			peer.LastReportAt = w.now // or whenever it was first expected
		}
		w.logf("peer %s %t %d %d %+v %s %s", peer.Region, peer.HoldsLogRetention, peer.LastReportAt.Unix(), peer.Format, peer.LogHead, peer.StoredUpTo, peer.AppliedUpTo)
	}
	vote, revision, errVote := p.store.LoadVote(context.Background())
	w.logf("%v, vote %d %+v %+v, %v", failure(err), revision, vote.Promised, vote.Assignment, failure(errVote))
}

// read reads a key as clients do, and its rows as the writer does.
func (w *pair) read(p *party, key string) {
	ctx := context.Background()
	profile, etag, ok, err := p.store.Profile(ctx, key)
	w.logf("profile %s: %s, %s, %t, %v", key, profile, etag, ok, failure(err))
	counter, err := p.store.Counter(ctx, key)
	w.logf("counter %s: %s, %v", key, counter, failure(err))
	stock, err := p.store.Stock(ctx, key)
	w.logf("stock %s: %s, %v", key, stock, failure(err))
	tags, err := p.store.Tags(ctx, key)
	w.logf("tags %s: %q, %v", key, tags, failure(err))
	queries := map[string]region.TagQuery{"a": {Limit: 0}, "B": {Limit: 1, After: "é", Descending: true}, "é": {Has: []string{"a", "é", "none"}}}
	if q, ok := queries[key]; ok {
		page, err := p.store.TagPage(ctx, key, q)
		w.logf("page %+v: %+v, %v", q, page, failure(err))
	}
	prefs, etag, ok, err := p.store.Prefs(ctx, key)
	w.logf("prefs %s: %+v, %s, %t, %v", key, prefs, etag, ok, failure(err))
	ends, err := p.store.Expires(ctx, region.Ref{Class: region.Prefs, Key: key})
	w.logf("they end %s, %v", ends, failure(err))
	held, err := p.store.Handle(ctx, key)
	w.logf("handle %s: %+v, %v", key, held, failure(err))
	reserved, err := p.store.Reservations(ctx, 2)
	w.logf("reserved: %+v, %v", reserved, failure(err))
	chars, vector, err := p.store.Text(ctx, key)
	w.logf("text %s: %s, known to the region %t, %v", key, chars, p.applied().Covers(vector), failure(err))
}

// readPages lists each class, and reads records of all together.
func (w *pair) readPages(p *party) {
	var refs []region.Ref
	for _, class := range region.Classes() {
		r := region.Range{
			Class: class, Prefix: w.pick("", "", "a", "é"), After: w.pick("", "", "B", "a", "z"), Descending: w.chance.IntN(2) == 0, Limit: 1 + w.chance.IntN(4),
			Now: w.now, MaxSkippedRows: 1 + w.chance.IntN(6),
		}
		page, err := p.store.List(context.Background(), r, w.chance.IntN(40))
		w.logf("list %+v: %+v, %v", r, page, failure(err))
		refs = append(refs, region.Ref{Class: class, Key: w.pick("a", "B", "none")}, region.Ref{Class: region.Tags, Key: w.pick("é", "a b")})
	}
	cut, err := p.store.List(context.Background(), region.Range{Class: region.Tags, Limit: 3, TagLimit: new(1), Now: w.now, MaxSkippedRows: 1000}, 1000)
	w.logf("list of cut sets: %+v, %v", cut, failure(err))
	page, err := p.store.Read(context.Background(), refs, map[int]region.TagQuery{1: {Limit: 1}, 3: {}}, w.chance.IntN(200))
	w.logf("read %+v: %+v, %v", refs, page, failure(err))
}
