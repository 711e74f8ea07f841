package simulation

import (
	"cmp"
	"context"
	"slices"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/crdt/text"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
	"github.com/pangea-db/pangea/region/store"
)

// Profile, Counter, Tags, Text, Prefs and Handle implement api.Reader and handles.Reader.

func (d *disk) Profile(ctx context.Context, key string) (value string, ok bool, err error) {
	t, err := d.remembered(ctx)
	if err != nil {
		return "", false, err
	}
	row, ok := t.rows[rowKey{region.Profile, key, ""}]
	return row.Register.Value, ok, nil
}

func (d *disk) Counter(ctx context.Context, key string) (string, error) {
	t, err := d.remembered(ctx)
	if err != nil {
		return "", err
	}
	return t.rows[rowKey{region.Counter, key, ""}].Counter.Value().String(), nil
}

func (d *disk) Tags(ctx context.Context, key string) (tags []string, err error) {
	t, err := d.remembered(ctx)
	if err != nil {
		return nil, err
	}
	for _, row := range t.of(region.Tags, key) {
		tags = append(tags, row.Name)
	}
	return tags, nil
}

// Text returns the oldest vector that names what the text shows, as a region does that has it in memory.
func (d *disk) Text(ctx context.Context, key string) (string, crdt.Vector, error) {
	t, err := d.remembered(ctx)
	if err != nil {
		return "", nil, err
	}
	at := t.edited[key]
	if at == nil {
		at = t.applied()
	}
	return text.New(t.rows[rowKey{region.Text, key, ""}].Runs).String(), at.Clone(), nil
}

func (d *disk) Prefs(ctx context.Context, key string) (fields []region.Field, ok bool, err error) {
	t, err := d.remembered(ctx)
	if err != nil {
		return nil, false, err
	}
	rows := t.of(region.Prefs, key)
	for _, row := range rows {
		if !row.Register.Null {
			fields = append(fields, region.Field{Name: row.Name, Value: row.Register.Value})
		}
	}
	return fields, len(rows) > 0, nil
}

func (d *disk) Handle(ctx context.Context, name string) (claimant string, at region.Position, ok bool, err error) {
	t, err := d.durable(ctx)
	if err != nil {
		return "", at, false, err
	}
	row, ok := t.rows[rowKey{region.Handle, name, ""}]
	return row.Register.Value, region.Position{Origin: row.Register.Origin, Seq: row.Register.Seq}, ok, nil
}

// Spellings lists none: simulated clients write names in ASCII.
func (d *disk) Spellings(string) []string { return nil }

// Tombstones, OpenTexts and LoadTexts implement writer.Store.

func (d *disk) Tombstones(ctx context.Context, after state.Member, limit int) (page []store.Tombstone, err error) {
	t, err := d.durable(ctx)
	if err != nil {
		return nil, err
	}
	prefs := slices.DeleteFunc(t.sorted(), func(row state.Row) bool { return row.Class != region.Prefs })
	set, last := map[string]bool{}, map[string]string{}
	for _, row := range prefs {
		set[row.Key], last[row.Key] = set[row.Key] || !row.Register.Null, row.Name
	}
	for _, row := range prefs {
		if row.Register.Null && cmp.Or(cmp.Compare(row.Key, after.Key), cmp.Compare(row.Name, after.Name)) > 0 && len(page) < limit {
			page = append(page, store.Tombstone{
				Field: state.Member{Key: row.Key, Name: row.Name}, Register: row.Register, Last: !set[row.Key] && last[row.Key] == row.Name,
			})
		}
	}
	return page, nil
}

func (d *disk) OpenTexts(ctx context.Context, after string, limit int) (keys []string, err error) {
	t, err := d.durable(ctx)
	if err != nil {
		return nil, err
	}
	for at, row := range t.rows {
		for _, r := range row.Runs {
			if at.key > after && r.N > 0 && (r.Seen != nil || r.Removed != nil && r.Text != " ") {
				keys = append(keys, at.key)
			}
		}
	}
	slices.Sort(keys)
	return slices.Compact(keys[:min(len(keys), limit)]), nil
}

func (d *disk) LoadTexts(context.Context, ...string) (size int, err error) { return 0, nil }

// of are the rows of a key, by name.
func (t *tables) of(class region.Class, key string) []state.Row {
	return slices.DeleteFunc(t.sorted(), func(row state.Row) bool { return row.Class != class || row.Key != key })
}

// Digest, Ledger and Conflicts implement api.Books.
