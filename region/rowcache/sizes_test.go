package rowcache

import (
	"strconv"
	"testing"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
)

// addToSetK returns rows that add one tag to the set k, and may delete the set first.
func addToSetK(deletes bool) *state.Rows {
	rows, m, us := state.NewRows(), state.Member{Key: "k", Name: "tag"}, crdt.Origin{Region: "us", Epoch: 1}
	rows.AddMemberRead(region.Tags, m)
	rows.Tags[m].New = crdt.Dots{{Origin: us, Seq: 2}}
	if deletes {
		rows.Lifecycles[region.Tags]["k"].New.SoftDeletedUpTo = crdt.Vector{us: 1}
	}
	return rows
}

// wantSize checks the size of the set k. Zero stands for an unknown size.
func wantSize(t *testing.T, v *SizeView, commit int64, want int) {
	t.Helper()
	if size, known := v.Get("k", commit); size != want || known != (want > 0) {
		t.Errorf("after commit %d the size is %d, %t; want %d", commit, size, known, want)
	}
}

func TestSetSizes_AccountForCommitsDuringACount(t *testing.T) {
	var s SetSizes
	s.Clear()
	slow := s.OpenView()
	s.Update(addToSetK(false), 1)
	s.Update(addToSetK(false), 2)
	slow.Put("k", 1, 100)
	s.Update(addToSetK(false), 3)
	wantSize(t, slow, 1, 100)
	wantSize(t, s.OpenView(), 3, 102)

	s.Update(addToSetK(true), 4)
	slow.Put("k", 1, 100)
	fresh := s.OpenView()
	wantSize(t, fresh, 4, 0)
	fresh.Put("k", 4, 1)
	wantSize(t, fresh, 4, 1)
	wantSize(t, slow, 1, 0)

	s.Clear()
	fresh.Put("k", 4, 1)
	wantSize(t, s.OpenView(), 5, 0)
}

func TestSetSizes_AreBounded(t *testing.T) {
	var s SetSizes
	s.Clear()
	v := s.OpenView()
	for i := range maxSetSizes {
		v.Put(strconv.Itoa(i), 0, 1)
	}
	v.Put("k", 0, 1)
	v.changeCount = maxChangesPerView
	s.Update(addToSetK(false), 1)
	s.OpenView().Close()
	if len(s.sizes) != maxSetSizes || len(s.views) != 0 {
		t.Errorf("there are %d sizes and %d views", len(s.sizes), len(s.views))
	}
	wantSize(t, v, 0, 0)
	wantSize(t, s.OpenView(), 1, 2)
}
