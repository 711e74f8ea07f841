package store_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/pangea-db/pangea/region"
)

func TestRead_FromTheCacheEqualsTheDatabase(t *testing.T) {
	dsn := database(t)
	s, session := openAt(t, dsn, 1<<16)
	random, fromCache := rand.New(rand.NewPCG(1, 1)), 0
	var refs []region.Ref
	for _, class := range []region.Class{region.Profile, region.Counter, region.Tags, region.Prefs} {
		refs = append(refs, region.Ref{Class: class, Key: "k"}, region.Ref{Class: class, Key: "absent"})
	}
	for step := range 300 {
		name := fmt.Sprint(random.IntN(3))
		w := []region.Write{
			{Op: region.PutProfile, Value: name},
			{Op: region.IncrCounter, Amount: -1},
			{Op: region.AddTag, Member: name},
			{Op: region.RemoveTag, Member: name},
			{Op: region.PatchPrefs, Fields: []region.Field{{Name: name, Value: name}}},
			{Op: region.PatchPrefs, Fields: []region.Field{{Name: name, Null: true}}},
			{Op: region.PutProfile, Value: name, Expires: region.ExpiryAt(time.Now().Add(time.Hour))},
			{Op: region.DeleteRecord, RecordClass: refs[random.IntN(len(refs))].Class},
		}[random.IntN(8)]
		w.Key = "k"
		mustCommit(t, session, w)
		cancelled, cancel := context.WithCancel(t.Context())
		cancel()
		got, err := s.Read(cancelled, refs, nil, 1<<20) // Only the cache can answer this.
		if err != nil {
			continue
		}
		want, err := s.Read(t.Context(), append(slices.Clone(refs), region.Ref{Class: region.Handle, Key: "uncached"}), nil, 1<<20)
		if fromCache++; err != nil || !reflect.DeepEqual(got.Items, want.Items[:len(refs)]) || got.Vector.String() != want.Vector.String() {
			t.Fatalf("after step %d the cache has %+v, and the database %+v, %v", step, got, want, err)
		}
	}
	if fromCache < 100 {
		t.Errorf("the cache has answered %d of 300 reads", fromCache)
	}
}
