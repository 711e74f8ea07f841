package store

import (
	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/region/state"
)

var (
	upsertLedger = newInsertStatement("ledger",
		"origin text, class text, committed bigint, merged bigint, superseded bigint, concurrent bigint, clock_skew bigint, removed bigint, lost bigint",
		`on conflict (origin, class) do update set
			committed = ledger.committed + excluded.committed, merged = ledger.merged + excluded.merged,
			superseded = ledger.superseded + excluded.superseded, concurrent = ledger.concurrent + excluded.concurrent,
			clock_skew = ledger.clock_skew + excluded.clock_skew, removed = ledger.removed + excluded.removed, lost = ledger.lost + excluded.lost`)
	insertConflicts = newInsertStatement("conflicts", "class text, key text, field text, reason text, "+
		"lost_value text, lost_stamp bigint, lost_origin text, lost_seq bigint, lost_ordinal bigint, "+
		"won_value text, won_stamp bigint, won_origin text, won_seq bigint, won_ordinal bigint", "")
)

// queueLedgerDelta queues the statements that store a transaction's audit data: its write counts and conflicts (I9).
func queueLedgerDelta(b *pgx.Batch, a *state.LedgerDelta) {
	queueLedgerCounts(b, a.EventCounts)
	queueConflictInserts(b, a.Conflicts)
	if a.DeleteAllConflicts {
		b.Queue("delete from conflicts")
	}
}

func queueLedgerCounts(b *pgx.Batch, tallies map[state.LedgerKey]*state.EventCounts) {
	if len(tallies) == 0 {
		return
	}
	var c struct {
		origins, classes                                                    []string
		committed, merged, superseded, concurrent, clockSkew, removed, lost []int64
	}
	for key, t := range tallies {
		c.origins, c.classes = append(c.origins, key.Origin.String()), append(c.classes, key.Class.String())
		c.committed, c.merged = append(c.committed, t.Committed), append(c.merged, t.Merged)
		c.superseded, c.concurrent = append(c.superseded, t.Superseded), append(c.concurrent, t.Concurrent)
		c.clockSkew, c.removed = append(c.clockSkew, t.ClockSkew), append(c.removed, t.Removed)
		c.lost = append(c.lost, t.Lost)
	}
	upsertLedger.queue(b, c.origins, c.classes, c.committed, c.merged, c.superseded, c.concurrent, c.clockSkew, c.removed, c.lost)
}

func queueConflictInserts(b *pgx.Batch, conflicts []state.Conflict) {
	if len(conflicts) == 0 {
		return
	}
	var (
		classes, keys, reasons []string
		fields                 []*string
		lost, won              registerRowBatch
	)
	for i := range conflicts {
		c := &conflicts[i]
		classes, keys, fields = append(classes, c.Class.String()), append(keys, c.Key), append(fields, nullIfEmpty(c.Name))
		reasons = append(reasons, c.Verdict.String())
		lost.addValue(c.Loser)
		won.addValue(c.Winner)
	}
	insertConflicts.queue(b, classes, keys, fields, reasons,
		lost.values, lost.timestamps, lost.originLogs, lost.entrySeqs, lost.eventOrdinals,
		won.values, won.timestamps, won.originLogs, won.entrySeqs, won.eventOrdinals)
}
