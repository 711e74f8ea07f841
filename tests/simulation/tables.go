package simulation

import (
	"cmp"
	"hash/maphash"
	"maps"
	"slices"
	"time"
	"uuid"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/index"
	"github.com/pangea-db/pangea/region/state"
	"github.com/pangea-db/pangea/region/store"
	"github.com/pangea-db/pangea/tests/kit/memrows"
)

// tables is the content of a region's database after a commit. It is immutable: each commit makes a copy, so that
// backups, snapshots and readers can keep a reference.
type tables struct {
	logHead               store.LogHead
	lastWriterID          uuid.UUID // the session that committed last
	databaseInstanceID    int       // the database instance on which the log began; differs from the running instance after a dump is restored
	streamID              string
	rollbackSuspicion     region.RollbackSuspicion
	escrowAccount         region.EscrowAccount // the account that holds the region's share of stock; zero until it is first stored
	syncedWithPeer        bool
	stableUnsyncedLogs    crdt.Vector
	appliedBeforeRollback crdt.Vector // the region's version vector before an undetected restore
	world                 region.World
	pinnedPrefixes        region.Pins
	knownPinnedPrefixes   region.Pins
	idempotencyKeyTimes   map[string]time.Time // when each idempotency key was stored
	logPositions          map[crdt.Origin]region.LogProgress
	entries               map[crdt.Origin][]*region.Entry
	lastSeqWithPartition  map[crdt.Origin]uint64 // for each log, the highest sequence number for which a table partition exists
	rows                  memrows.Rows
	indexes               index.Catalog
	indexEntries          map[int64]map[string]index.Entry // by the ID of the index and the sort key
	textVersions          map[string]crdt.Vector           // the applied vector at the last change of each text
	idempotencyResults    map[string]state.StoredResult
	ledger                map[state.LedgerKey]state.EventCounts
	conflicts             []state.Conflict
	peers                 map[string]store.Peer
	vote                  region.Vote
	voteVersion           int64 // the number of times the vote was saved, for fencing
}

// newTables returns the tables of a new database, as the region's first session creates them.
func newTables(name string, by uuid.UUID, instanceID int) *tables {
	t := (&tables{lastWriterID: by, databaseInstanceID: instanceID, rollbackSuspicion: region.SuspectEmptyDatabase, world: region.World{Digest: "none"}}).clone()
	t.logHead.Origin = crdt.Origin{Region: name, Epoch: 1}
	return t
}

func (t *tables) clone() *tables {
	c := *t
	c.logPositions, c.entries, c.rows = cloneMap(t.logPositions), cloneMap(t.entries), cloneMap(t.rows)
	c.idempotencyResults, c.ledger, c.peers = cloneMap(t.idempotencyResults), cloneMap(t.ledger), cloneMap(t.peers)
	c.textVersions, c.lastSeqWithPartition, c.idempotencyKeyTimes = cloneMap(t.textVersions), cloneMap(t.lastSeqWithPartition), cloneMap(t.idempotencyKeyTimes)
	return &c
}

func cloneMap[K comparable, V any](m map[K]V) map[K]V {
	if m == nil {
		return map[K]V{}
	}
	return maps.Clone(m)
}

// createPartitions creates the log partitions that entries need.
func (t *tables) createPartitions(entries []*region.Entry) {
	for _, e := range entries {
		t.lastSeqWithPartition[e.Origin] = max(t.lastSeqWithPartition[e.Origin], e.Seq)
	}
}

// append adds entries to their logs.
func (t *tables) append(entries ...*region.Entry) {
	t.createPartitions(entries)
	for _, e := range entries {
		t.entries[e.Origin] = append(slices.Clip(t.entries[e.Origin]), e)
	}
}

// entriesFrom returns the entries of log with a sequence number of at least from.
func (t *tables) entriesFrom(log crdt.Origin, from uint64) []*region.Entry {
	kept := t.entries[log]
	i, _ := slices.BinarySearchFunc(kept, from, func(e *region.Entry, seq uint64) int { return int(e.Seq) - int(seq) })
	return kept[i:]
}

// appliedVector returns the region's version vector.
func (t *tables) appliedVector() crdt.Vector {
	v := crdt.Vector{t.logHead.Origin: t.logHead.Seq}
	for log, p := range t.logPositions {
		v[log] = p.Applied
	}
	return v
}

// storedVector returns the last stored entry of each log, whether applied or not. The receiver may be nil.
func (t *tables) storedVector() crdt.Vector {
	if t == nil {
		return crdt.Vector{}
	}
	v := crdt.Vector{t.logHead.Origin: t.logHead.Seq}
	for log, p := range t.logPositions {
		v[log] = p.Stored
	}
	return v
}

// loadReadSet loads the rows in a transaction's read set.
func (t *tables) loadReadSet(rows *state.Rows) {
	t.rows.LoadReadSet(rows, t.indexes...)
	for key, cell := range rows.Idempotency {
		cell.Old, cell.New = t.idempotencyResults[key], t.idempotencyResults[key]
	}
}

// captureChanges returns a function that applies a commit's changes to the tables. It copies the changes first, because
// the writer reuses rows. Update the log positions before calling the returned function.
func captureChanges(rows *state.Rows, ledgerDelta *state.LedgerDelta) func(*tables) {
	sent, version := memrows.Changes(rows), rows.NewestAppliedFormat
	once := map[string]state.StoredResult{}
	for key, cell := range rows.Idempotency {
		if cell.New.KeyAlreadyUsed() {
			once[key] = cell.New
		}
	}
	tallies := map[state.LedgerKey]state.EventCounts{}
	for ledgerKey, tally := range ledgerDelta.EventCounts {
		tallies[ledgerKey] = *tally
	}
	conflicts, drop := slices.Clone(ledgerDelta.Conflicts), ledgerDelta.DeleteAllConflicts
	return func(t *tables) {
		if t.conflicts = slices.Concat(t.conflicts, conflicts); drop {
			t.conflicts = nil
		}
		for _, c := range sent {
			if t.rows.Apply(c); c.Class == region.Text {
				t.textVersions[c.Key] = t.appliedVector()
			}
		}
		t.logHead.MaxAppliedFormat = max(t.logHead.MaxAppliedFormat, version)
		for key, response := range once {
			response.Result.ETag, response.Result.Changed = 0, false // Postgres stores these only as part of Value
			t.idempotencyResults[key], t.idempotencyKeyTimes[key] = response, cmp.Or(t.idempotencyKeyTimes[key], time.Now())
		}
		for ledgerKey, tally := range tallies {
			t.addToLedger(ledgerKey, tally)
		}
	}
}

func (t *tables) addToLedger(ledgerKey state.LedgerKey, tally state.EventCounts) {
	sum := t.ledger[ledgerKey]
	sum.Committed, sum.Merged = sum.Committed+tally.Committed, sum.Merged+tally.Merged
	for _, v := range crdt.Verdicts() {
		sum.Add(v, tally.Count(v))
	}
	t.ledger[ledgerKey] = sum
}

// balanceLedger adjusts the event counts (the ledger) of the named region's logs to match the rows after a snapshot is
// installed, as store.SnapshotInstallTx does.
func (t *tables) balanceLedger(name string) {
	live := t.rows.CountLiveEvents()
	for ledgerKey := range t.ledger {
		live[ledgerKey] += 0
	}
	for ledgerKey, n := range live {
		if ledgerKey.Origin.Region != name {
			continue
		}
		sum := t.ledger[ledgerKey]
		gone := sum.Committed - sum.Merged - sum.Superseded - sum.Concurrent - sum.ClockSkew - sum.Removed - n
		sum.Committed, sum.Superseded = sum.Committed+max(-gone, 0), sum.Superseded+max(gone, 0)
		t.ledger[ledgerKey] = sum
	}
}

var digestSeed = maphash.MakeSeed()

// comparableRows formats the rows that must be equal in regions with the same version vector. It omits released handles
// if they can be garbage-collected, because each region collects them at its own pace.
func (t *tables) comparableRows() []string {
	rows := t.replicatedRows()
	if t.logHead.MaxAppliedFormat >= format.Erasure {
		rows = maps.Clone(rows)
		maps.DeleteFunc(rows, func(_ memrows.RowID, row state.Row) bool { return memrows.IsReleasedHandle(row) })
	}
	return rows.FormatForComparison()
}

// computeDigest returns a hash of the rows that must be equal in regions with the same vector (I7).
func (t *tables) computeDigest() (sum uint64) {
	for _, row := range t.comparableRows() {
		sum += maphash.String(digestSeed, row)
	}
	return sum
}
