package store_test

import (
	"strings"
	"testing"

	"github.com/pangea-db/pangea/region/index"
)

func TestIndexSourceRows_ListsEachPrefsRecordOnce(t *testing.T) {
	t.Parallel()
	dsn := database(t)
	s, _ := openAt(t, dsn, 0)
	exec(t, dsn, `insert into prefs select key, 'f' || i, '1', 1, 'eu', 1, i from unnest('{a,o,o1,o2,o3,p}'::text[]) key, generate_series(1, 300) i;
		insert into prefs values ('o1', 'state', repeat('1', 60000), 1, 'eu', 1, 1);
		update prefs set value = null where key = 'o2';
		insert into life (class, key, part, stamp, origin, seq, ordinal) values ('prefs', 'o3', 'cleared:eu', 1, 'eu', 1, 1)`)
	d, _ := index.Define("orders", "prefs", "o", []string{"state"})
	for after, want := range map[index.SourceRow]string{
		{}:                        "o o1 o2",
		{Key: "o1"}:               "o2 o3",
		{Key: "o1", Member: "f1"}: "o2 o3", // Release 0.4.0 stores such a position.
		{Key: "o3"}:               "",
	} {
		page, err := s.IndexSourceRows(t.Context(), d, after, 3)
		var keys []string
		for _, row := range page {
			if keys = append(keys, row.Key); (row.Bytes > 60000) != (row.Key == "o1") {
				t.Errorf("%s has the size %d", row.Key, row.Bytes)
			}
			if row.Deleted != (row.Key == "o3") {
				t.Errorf("got %+v, but only o3 is deleted", row)
			}
		}
		if got := strings.Join(keys, " "); got != want || err != nil {
			t.Errorf("after %+v: got %q, %v; want %q", after, got, err, want)
		}
	}
}
