package store

import (
	"hash/maphash"
	"reflect"
	"testing"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
)

func TestRecentAccesses_TreatRecordAndIdempotencyKeyApart(t *testing.T) {
	const first, second = "01a00000-0000-7000-8000-000000000001", "01a00000-0001-7000-8000-000000000002"
	access := func(key, idempotencyKey string) []state.Access {
		return []state.Access{{Ref: region.Ref{Class: region.Profile, Key: key}, IdempotencyKey: idempotencyKey}}
	}
	for name, test := range map[string]struct{ next, want []state.Access }{
		"both are recent":      {access("a", second), []state.Access{}},
		"the key is recent":    {access("b", second), access("b", "")},
		"the record is recent": {access("a", "order-1"), access("a", "order-1")},
	} {
		var got []state.Access
		for range 3 { // Two hashes share a slot with one seed in some thousands.
			recent := &recentAccesses{seed: maphash.MakeSeed()}
			recent.filter(access("a", first), 0)
			if got = recent.filter(append([]state.Access{}, test.next...), 0); reflect.DeepEqual(got, test.want) {
				break
			}
		}
		if !reflect.DeepEqual(got, test.want) {
			t.Errorf("%s: got %+v, want %+v", name, got, test.want)
		}
	}
}
