package region_test

import (
	"reflect"
	"slices"
	"testing"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// The writer's index and the database's spans take the same keys, names and claimants.
func TestSubject_Takes(t *testing.T) {
	subject := region.Subject{Prefixes: []string{"person/4/", "person/4/cart/", "zoe\u0308/"}, Keys: []string{"cart:4", "person/4/", "person/4/a"}}
	var index region.ErasureIndex
	index.Add("other", region.Subject{Prefixes: subject.Prefixes})
	index.Add("e", subject)
	index.Remove("other", region.Subject{Prefixes: subject.Prefixes})
	spans := subject.KeyRanges()
	within := func(spans []region.KeyRange, s string) bool {
		return slices.ContainsFunc(spans, func(in region.KeyRange) bool { return in.From <= s && s < in.Below })
	}
	for _, c := range []struct {
		class         region.Class
		key, claimant string
		want          bool
	}{
		{region.Profile, "person/4/", "", true},
		{region.Tags, "person/4/z/\U0010ffff", "", true},
		{region.Text, "zo\u00eb/a", "", true},
		{region.Counter, "cart:4", "", true},
		{region.Counter, "cart:42", "", false},
		{region.Profile, "person/4", "", false},
		{region.Profile, "person/42/a", "", false},
		{region.Handle, "person/4/a", "x", true},
		{region.Handle, "ada", "person/4", true},
		{region.Handle, "ada", "person/4/phone", true},
		{region.Handle, "ada", "person/42", false},
		{region.Handle, "cart:4", "cart:4", false},
	} {
		ids, searched := index.MatchingIDs(c.class, c.key, c.claimant), within(spans.Keys, c.key)
		if c.class == region.Handle {
			searched = within(spans.HandleNames, c.key) || within(spans.Claimants, c.claimant)
		}
		if searched != c.want || (len(ids) > 0) != c.want || slices.Contains(ids, "other") {
			t.Errorf("%+v: the index has %q, and the spans say %t", c, ids, searched)
		}
	}
}

// Regions agree on an erasure whatever the order of its steps, and keep its subject only while they delete (I8).
func TestErasure_JoinLaws(t *testing.T) {
	us, eu := crdt.Origin{Region: "us", Epoch: 1}, crdt.Origin{Region: "eu", Epoch: 2}
	steps := []*region.Erasure{
		nil,
		{Stage: region.StageDeleting, Subject: region.Subject{Prefixes: []string{"a/"}}, Matched: &region.ErasureMatchCounts{Records: 2}},
		{Stage: region.StageDeleting, Subject: region.Subject{Keys: []string{"k"}}, StageFinishedIn: []crdt.Origin{us}},
		{Stage: region.StageAgingOut, AffectedEntries: crdt.Vector{us: 3}, StageFinishedIn: []crdt.Origin{eu}},
		{Stage: region.StageAgingOut, AffectedEntries: crdt.Vector{us: 2, eu: 1}, StageFinishedIn: []crdt.Origin{us}},
		{Stage: region.StageErased},
	}
	for _, a := range steps {
		for _, b := range steps {
			for _, c := range steps[1:] {
				one, other := a.Join(b).Join(c), c.Join(b).Join(a.Join(a))
				if ordered := a == steps[1] || b == steps[1] || c == steps[1]; ordered != (one.Matched != nil) {
					t.Errorf("%v, %v and %v have the counts %v", a, b, c, one.Matched)
				}
				parsed, err := region.ParseErasure(one.String())
				if !reflect.DeepEqual(one, other) || !reflect.DeepEqual(parsed, one) || one.Stage > region.StageDeleting && len(one.Prefixes)+len(one.Keys) > 0 {
					t.Errorf("%v, %v and %v make %v, in another order %v, and parsed %v, %v", a, b, c, one, other, parsed, err)
				}
			}
		}
	}
}
