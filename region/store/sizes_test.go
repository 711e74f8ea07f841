package store_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
	"github.com/pangea-db/pangea/region/store"
)

func TestSetSize_EqualsTheNumberOfTags(t *testing.T) {
	t.Parallel()
	checkSetHistory(t, 1, 150)
}

// checkSetHistory makes random changes to two sets, and compares size and tags concurrently with each change.
func checkSetHistory(t *testing.T, seed uint64, steps int) {
	s, session := openWith(t, store.Config{DSN: database(t), MinRowsToCacheSetSize: 1})
	h := &setHistory{t: t, Rand: rand.New(rand.NewPCG(seed, 0)), session: session, applied: crdt.Vector{}}
	changes := append(slices.Repeat([]func(region.Ref){h.merge}, 12), h.sweep, h.sweep, h.install)
	var readers sync.WaitGroup
	defer readers.Wait()
	for step := 0; step < steps && !t.Failed(); step++ {
		ref := region.Ref{Class: region.Tags, Key: fmt.Sprint("set", h.IntN(2))}
		readers.Go(func() {
			page, err := s.Read(t.Context(), []region.Ref{ref, ref}, map[int]region.TagQuery{1: {Limit: 3}}, 1<<20)
			if err != nil {
				t.Error(err)
			} else if all, part := page.Items[0].MemberNames(), page.Items[1]; part.Size != len(all) || !slices.Equal(part.MemberNames(), all[:min(3, len(all))]) {
				t.Errorf("seed %d, step %d: the page is %s, but the set is %v", seed, step, describeSet(part), all)
			}
		})
		changes[h.IntN(len(changes))](ref)
		if step%3 == 0 {
			readers.Wait()
		}
	}
}

type setHistory struct {
	*rand.Rand
	t       *testing.T
	session *store.Session
	applied crdt.Vector
}

func (h *setHistory) must(err error) {
	h.t.Helper()
	if err != nil {
		h.t.Fatal(err)
	}
}

// applyRandomEntry returns the changes of a log entry whose region may have missed some entries of the others.
func (h *setHistory) applyRandomEntry(ref region.Ref) *state.Tx {
	origin := crdt.Origin{Region: []string{"us", "eu", "ap"}[h.IntN(3)], Epoch: 1}
	e := &region.Entry{Origin: origin, Seq: h.applied[origin] + 1, FirstOrdinal: 10*h.applied[origin] + 1, Deps: h.applied.Clone()}
	lag := h.Uint64N(3)
	for log, seq := range e.Deps {
		if log != origin {
			e.Deps[log] = seq - min(seq, lag)
		}
	}
	for _, tag := range h.Perm(10)[:1+h.IntN(6)] {
		ev := region.Event{Kind: region.TagAdd, Key: ref.Key, Member: fmt.Sprint(tag)}
		if n := h.IntN(30); n < 2 {
			ev = region.Event{Kind: region.RecordDelete, RecordClass: ref.Class, Key: ref.Key, Expired: n == 0, UsesGenerationFormat: true, Stamp: crdt.StampAt(time.Unix(int64(e.Seq), 0))}
		} else if n < 12 {
			ev.Kind = region.TagRemove
		}
		e.Events = append(e.Events, ev)
	}
	rows := state.NewRows()
	rows.Context.Applied = h.applied.Clone()
	rows.AddEntryReads(e)
	h.must(h.session.LoadReadSet(h.t.Context(), rows))
	for i, ev := range e.Events {
		if ev.Kind != region.RecordDelete {
			adds := slices.Clone(rows.Tags[state.Member{Key: ev.Key, Name: ev.Member}].Old)
			e.Events[i].Dots = slices.DeleteFunc(adds, func(add crdt.Dot) bool { return add.Seq > e.Deps[add.Origin] })
		}
	}
	tx := state.NewTx("us", rows)
	tx.ApplyEntries(e)
	h.applied[origin] = e.Seq
	return tx
}

func (h *setHistory) commit(tx *state.Tx) {
	h.must(h.session.Commit(h.t.Context(), &store.Commit{Rows: tx.Rows, LedgerDelta: &tx.Ledger}))
}

func (h *setHistory) merge(ref region.Ref) { h.commit(h.applyRandomEntry(ref)) }

func (h *setHistory) install(ref region.Ref) {
	tx := h.applyRandomEntry(ref)
	install, err := h.session.BeginSnapshotInstall(h.t.Context())
	h.must(err)
	h.must(install.WriteRows(h.t.Context(), tx.Rows, &tx.Ledger))
	h.must(install.Commit(h.t.Context(), nil, 0))
}

// sweep purges half or all of the deleted rows, as garbage collection does.
func (h *setHistory) sweep(ref region.Ref) {
	rows, last := state.NewRows(), []string{"4", "9"}[h.IntN(2)]
	rows.AddSweepReads(ref.Class, []state.Member{{Key: ref.Key, Name: "0"}, {Key: ref.Key, Name: last}})
	h.must(h.session.LoadReadSet(h.t.Context(), rows))
	tx := state.NewTx("us", rows)
	tx.SweepSoftDeleted()
	if last == "9" {
		tx.FinishSweep(ref, h.applied)
	}
	h.commit(tx)
}
