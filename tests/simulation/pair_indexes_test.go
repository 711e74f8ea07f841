package simulation

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/big"
	"slices"
	"strings"
	"time"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/index"
	"github.com/pangea-db/pangea/region/state"
	"github.com/pangea-db/pangea/region/store"
)

func (w *pair) pick(of ...string) string { return of[w.chance.IntN(len(of))] }

func (w *pair) indexDefinitions() (all []index.Definition) {
	for i, spelled := range []string{"profile,,a,B:number", "prefs,,a,B:number", "prefs,a*b,/B:number", "counter,", "tags,", "tags,a"} {
		words := strings.Split(spelled, ",")
		d, err := parseIndex(fmt.Sprint("i", i), words[0], words[1], words[2:])
		must(w.t, err)
		all = append(all, d)
	}
	return all
}

// writeIndexed writes values of many types, lengths and spellings to the indexed fields, and deletes some records.
func (w *pair) writeIndexed(p, _ *party) {
	var group []region.Write
	for range 2 {
		key := w.name()
		text := w.pick(`""`, `"a"`, `"\u0061"`, `"a\u0000"`, `"é"`, `"B"`, `"`+strings.Repeat("long", 800)+`"`, `[1]`)
		number := w.pick("1", "1.0", "10e-1", "-0", "-2.5", "-2.55", "1E400", "9007199254740993", "9007199254740992", strings.Repeat("7", 3000), `"1"`)
		for _, write := range []region.Write{
			{Op: region.PutProfile, Value: fmt.Sprintf(`{"a":{"B":0}, "B": %s,"a":%s}`, number, text)},
			{Op: region.PatchPrefs, Fields: []region.Field{{Name: "B", Value: number}, {Name: "a", Value: text}, {Name: "é", Value: "0"}}},
			{Op: region.AddTag, Member: w.name()},
			{Op: region.AddTag, Member: w.name()},
		} {
			switch write.Key = key; w.chance.IntN(8) {
			case 0:
				write.Expires = region.ExpiryAt(w.now.Add(2 * time.Second))
			case 1:
				write = region.Write{Op: region.DeleteRecord, RecordClass: write.Class(), Key: w.name()}
			}
			group = append(group, write)
		}
	}
	w.commit(p, w.plan(p, group...))
}

// softDeletePrefs leaves soft-deleted fields for a build to find. Once an index exists, a deletion drops its fields at once.
func (w *pair) softDeletePrefs(p *party) {
	fields := []region.Field{{Name: "B", Value: "1"}, {Name: "a", Value: `"a"`}, {Name: "0", Value: "0"}, {Name: "1", Value: "0"}}
	w.commit(p, w.plan(p, region.Write{Op: region.PatchPrefs, Key: "a b", Fields: fields}))
	w.commit(p, w.plan(p, region.Write{Op: region.DeleteRecord, RecordClass: region.Prefs, Key: "a b"}))
}

// buildIndexes drops the stale indexes and perhaps another, and creates, continues or parks the rest.
func (w *pair) buildIndexes(p, _ *party) {
	wanted := slices.DeleteFunc(w.indexDefinitions(), func(index.Definition) bool { return w.chance.IntN(12) == 0 })
	for _, ix := range p.store.Indexes().Obsolete(wanted) {
		w.changeIndex(p, index.Change{Stored: ix, Drop: true}, nil)
	}
	for _, d := range wanted {
		if ix := p.store.Indexes().Find(d); ix.ID == 0 {
			w.changeIndex(p, index.Change{Stored: ix}, nil)
		}
		ix := p.store.Indexes().Find(d)
		last, err := p.store.LastIndexSourceKey(context.Background(), d)
		w.logf("last key %q, %v", last, failure(err))
		var sources []index.SourceRow
		for n := 1 + w.chance.IntN(25); n > 0 && !ix.Build.Done; n-- {
			page, err := p.store.IndexSourceRows(context.Background(), d, ix.Build.Last, 1)
			must(w.t, err)
			if ix.Build.Done = len(page) == 0; !ix.Build.Done {
				ix.Build.Last = index.SourceRow{Key: page[0].Key, Member: page[0].Member}
				sources = append(sources, ix.Build.Last)
			}
		}
		if ix.Build != p.store.Indexes().Find(d).Build {
			w.changeIndex(p, index.Change{Stored: ix}, sources)
		} else if ix.Build.Done {
			w.parkExpired(p, ix)
		}
	}
}

// parkExpired parks the entries of all expired records in a complete index.
func (w *pair) parkExpired(p *party, ix index.Stored) {
	sources, err := p.store.IndexSourceRows(context.Background(), ix.Definition, index.SourceRow{}, 1000)
	must(w.t, err)
	for i := range sources {
		sources[i].Bytes = 0
	}
	ix.ParkedUpTo = region.ExpiryAt(w.now)
	w.changeIndex(p, index.Change{Stored: ix, Park: true}, slices.Compact(sources))
}

func (w *pair) changeIndex(p *party, change index.Change, sources []index.SourceRow) {
	w.logf("index change %+v of %+v", change, sources)
	rows := state.NewRows()
	rows.IndexChange = &change
	for _, row := range sources {
		rows.AddIndexBuildRead(change.Class, row)
	}
	must(w.t, p.session.LoadReadSet(context.Background(), rows))
	w.commit(p, &store.Commit{Rows: rows, LedgerDelta: &state.LedgerDelta{}})
}

// queryIndexes compares a random query of some indexes with a scan of the records.
func (w *pair) queryIndexes(p *party) {
	w.logf("indexes %+v", p.store.Indexes())
	for _, d := range w.indexDefinitions() {
		if w.chance.IntN(2) == 0 {
			continue
		}
		q := w.drawQuery(d)
		count, _, err := p.store.CountIndex(context.Background(), w.planScan(d, q))
		if building := new(index.BuildingError); errors.As(err, &building) && !p.store.Indexes().Find(d).Build.Done {
			w.logf("%v", building)
			continue
		}
		must(w.t, err)
		got, want := w.readAllPages(p, d, q), w.scanRecords(p, d, q)
		if w.indexedItems[d.Class] += count; count != len(want) || fmt.Sprint(got) != fmt.Sprint(want) {
			w.t.Fatalf("%+v counts %d and lists\n%.40v\nbut a scan finds\n%.40v", w.planScan(d, q), count, got, want)
		}
	}
}

func (w *pair) drawQuery(d index.Definition) index.Query {
	q := index.Query{Descending: w.chance.IntN(2) == 0}
	for _, field := range d.Fields {
		value := w.name()
		if field.Numeric {
			value = w.pick("0", "1.00", "-2.5", "9007199254740993")
		}
		switch w.chance.IntN(6) {
		case 0:
			q.Equal = append(q.Equal, value)
			continue
		case 1:
			q.From = &value
		case 2:
			q.To = &value
		}
		break
	}
	return q
}

func (w *pair) planScan(d index.Definition, q index.Query) index.Scan {
	scan, err := d.Plan(q)
	must(w.t, err)
	scan.Now, scan.Limit, scan.MaxSkipped = w.now, 1+w.chance.IntN(4), w.chance.IntN(3)
	return scan
}

func (w *pair) readAllPages(p *party, d index.Definition, q index.Query) (items []region.Item) {
	for range 100 {
		page, err := p.store.QueryIndex(context.Background(), w.planScan(d, q), w.chance.IntN(60))
		must(w.t, err)
		w.logf("page of %s: %+v", d.Name, page)
		if items, q.After = append(items, page.Items...), page.Next; !page.More {
			return items
		}
	}
	w.t.Fatalf("the pages of %s do not end", d.Name)
	return nil
}

// scanRecords answers q from a list of the records, without the encodings of package index.
func (w *pair) scanRecords(p *party, d index.Definition, q index.Query) (items []region.Item) {
	all, err := p.store.List(context.Background(), region.Range{Class: d.Class, Prefix: d.Prefix, Limit: 100, Now: w.now, MaxSkippedRows: 1000}, 1<<20)
	must(w.t, err)
	for _, item := range all.Items {
		if d.Class != region.Tags {
			items = append(items, item)
			continue
		}
		for _, tag := range item.Members {
			items = append(items, region.Item{Ref: item.Ref, Exists: true, Members: []region.Field{tag}})
		}
	}
	items = slices.DeleteFunc(items, func(item region.Item) bool {
		values := indexedValues(d, item)
		return !d.Covers(item.Key) || len(values) < len(d.Fields) || compareValues(d, values, q.Equal) != 0 ||
			q.From != nil && compareValues(d, values, append(q.Equal, *q.From)) < 0 ||
			q.To != nil && compareValues(d, values, append(q.Equal, *q.To)) >= 0
	})
	slices.SortStableFunc(items, func(a, b region.Item) int { return compareValues(d, indexedValues(d, a), indexedValues(d, b)) })
	if q.Descending {
		slices.Reverse(items)
	}
	return items
}

// indexedValues returns the values of those fields of d that item has with the right type.
func indexedValues(d index.Definition, item region.Item) (values []string) {
	members := map[string]json.RawMessage{}
	for _, m := range item.Members {
		switch d.Class {
		case region.Tags:
			return []string{m.Name}
		case region.Counter:
			return []string{m.Value}
		case region.Profile:
			_ = json.Unmarshal([]byte(m.Value), &members) // Only an object has members.
		default:
			members[m.Name] = json.RawMessage(m.Value)
		}
	}
	for _, field := range d.Fields {
		value := string(members[field.Name])
		if _, isNumber := new(big.Rat).SetString(value); field.Numeric && isNumber || !field.Numeric && json.Unmarshal(members[field.Name], &value) == nil {
			values = append(values, value)
		}
	}
	return values
}

// compareValues compares the first len(b) values.
func compareValues(d index.Definition, a, b []string) (order int) {
	for i := 0; i < len(b) && order == 0; i++ {
		if order = cmp.Compare(a[i], b[i]); d.Fields[i].Numeric {
			x, _ := new(big.Rat).SetString(a[i])
			y, _ := new(big.Rat).SetString(b[i])
			order = x.Cmp(y)
		}
	}
	return order
}
