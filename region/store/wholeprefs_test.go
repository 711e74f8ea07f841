package store_test

import (
	"testing"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
)

func TestWholePrefs_BoundsTheScanOfRemovedFields(t *testing.T) {
	t.Parallel()
	dsn := database(t)
	_, session := openAt(t, dsn, 0)
	exec(t, dsn, `insert into prefs select 'k' || n, i, null, 1, 'eu', 1, i from unnest('{5120,5121,15000}'::int[]) n, generate_series(1, n) i`)
	for key, samples := range map[string]int{"k5120": 256, "k5121": 257, "k15000": 513} {
		rows := state.NewRows()
		rows.WholePrefs = map[string]state.WholePrefs{key: {}}
		err := session.LoadReadSet(t.Context(), rows)
		if got := rows.WholePrefs[key]; err != nil || len(got.Fields) != samples || got.TooWide != (samples > region.MaxETagFields) {
			t.Errorf("%s: read %d fields, want %d; too wide: %t; %v", key, len(got.Fields), samples, got.TooWide, err)
		}
	}
}
