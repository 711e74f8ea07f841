package bulk_test

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/internal/bulk"
	"github.com/pangea-db/pangea/local/postgres"
)

const keyColumns = "name text, part bigint"

var (
	upsertItems     = bulk.Upsert("item", keyColumns, "note text, data bytea, at timestamptz")
	deleteItems     = bulk.Delete("item", keyColumns)
	incrementTotals = bulk.Increment("total", "name text", "n bigint")
)

type itemKey struct {
	name string
	part uint64
}

type item struct {
	note   bulk.NullableText
	data   string
	micros int64
}

// model holds the expected rows of both tables.
type model struct {
	items  map[itemKey]item
	totals map[string]int64
}

func TestSend_AllStrategiesMatchAModel(t *testing.T) {
	cluster, err := postgres.StartTemporary(context.Background(), "")
	must(t, err)
	defer cluster.Close()
	for name, strategy := range map[string]bulk.Strategy{"OnConflict": bulk.OnConflict, "InsertNew": bulk.InsertNew, "NewestFirst": bulk.NewestFirst} {
		t.Run(name, func(t *testing.T) {
			conn, err := pgx.Connect(t.Context(), cluster.DSN("postgres"))
			must(t, err)
			defer conn.Close(t.Context())
			_, err = conn.Exec(t.Context(), `set enable_seqscan = off; set jit = off;
				create temporary table item (at timestamptz not null, data bytea not null, note text, part int, name text collate "C", primary key (name, part));
				create temporary table total (name text primary key, n bigint not null)`)
			must(t, err)
			random, want := rand.New(rand.NewPCG(1, 2)), model{map[itemKey]item{}, map[string]int64{}}
			var batch bulk.Batch
			for round := range 100 {
				batch.Reset()
				want.changeRandomRows(random, &batch, []int{1, 60, 2, 1, 9}[round%5])
				must(t, batch.Send(t.Context(), conn, strategy))
				if got := readTables(t, conn); !maps.Equal(got.items, want.items) || !maps.Equal(got.totals, want.totals) {
					t.Fatalf("after batch %d the tables hold\n%v\nwant\n%v", round, got, want)
				}
			}
		})
	}
}

// changeRandomRows changes n rows of each table, both in the model and in the batch.
func (m model) changeRandomRows(random *rand.Rand, b *bulk.Batch, n int) {
	texts := []string{"", "a", "A", "ab", "NULL", `{"\,'}`, "żółw"}
	for _, i := range random.Perm(20 * len(texts))[:n] {
		key := itemKey{texts[i%len(texts)], uint64(i / len(texts))}
		row := item{bulk.NullableText{Null: true}, texts[random.IntN(len(texts))], random.Int64N(2e15)}
		if random.IntN(3) > 0 {
			row.note = bulk.NullableText{Text: texts[random.IntN(len(texts))]}
		}
		_, exists := m.items[key]
		delete(m.items, key)
		upserts := random.IntN(3) > 0
		if upserts {
			m.items[key] = row
			b.Put(upsertItems, !exists, key.name, key.part, row.note, []byte(row.data), time.UnixMicro(row.micros))
		}
		if !upserts || random.IntN(4) == 0 { // A deletion runs before the upsert, although it is added later.
			b.Add(deleteItems, key.name, key.part)
		}
		name, amount := fmt.Sprint(i), random.Int64N(1<<40)-1<<39
		_, exists = m.totals[name]
		m.totals[name] += amount
		b.Put(incrementTotals, !exists, name, amount)
	}
}

func readTables(t *testing.T, conn *pgx.Conn) model {
	t.Helper()
	var (
		m   = model{map[itemKey]item{}, map[string]int64{}}
		key itemKey
		row item
		n   int64
	)
	rows, _ := conn.Query(t.Context(), "select name, part, coalesce(note, ''), note is null, convert_from(data, 'UTF8'), (extract(epoch from at) * 1000000)::bigint from item")
	_, err := pgx.ForEachRow(rows, []any{&key.name, &key.part, &row.note.Text, &row.note.Null, &row.data, &row.micros}, func() error {
		m.items[key] = row
		return nil
	})
	must(t, err)
	rows, _ = conn.Query(t.Context(), "select name, n from total")
	_, err = pgx.ForEachRow(rows, []any{&key.name, &n}, func() error {
		m.totals[key.name] = n
		return nil
	})
	must(t, err)
	return m
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
