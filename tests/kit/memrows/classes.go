package memrows

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
)

func classOf(c region.Class) dataClass {
	switch c {
	case region.Profile:
		return registerClass(func(r *state.Rows) map[string]*state.RowChange[crdt.Register] { return r.Profile })
	case region.Counter:
		return counterClass{}
	case region.Tags:
		return tagsClass{}
	case region.Prefs:
		return prefsClass{}
	case region.Handle:
		return handleClass{func(r *state.Rows) map[string]*state.RowChange[crdt.Register] { return r.Handle }}
	case region.Text:
		return textClass{}
	case region.Stock:
		return stockClass{}
	case region.Erasures:
		return erasureClass{}
	}
	panic(fmt.Sprintf("memrows lacks the class %s", c))
}

// registerClass implements a data class that stores one last-writer-wins register per key. The function selects the
// class's rows in a transaction.
type registerClass func(*state.Rows) map[string]*state.RowChange[crdt.Register]

func (registerClass) convergentState(row state.Row) any { return row.Register }
func (registerClass) originsOfLiveEvents(row state.Row) []crdt.Origin {
	return []crdt.Origin{row.Register.Origin}
}

func (registerClass) responseField(row state.Row) (region.Field, bool) {
	return region.Field{Value: row.Register.Value}, !row.Register.Null
}

func (cells registerClass) loadReadSet(rows *state.Rows, get rowGetter) {
	for key, cell := range cells(rows) {
		cell.Old = get(key, "").Register
		cell.New = cell.Old
	}
}

func (cells registerClass) emitChanges(rows *state.Rows, put changeRecorder) {
	for key, cell := range cells(rows) {
		put.recordRegisterChange(key, "", cell)
	}
}

func (put changeRecorder) recordRegisterChange(key, name string, cell *state.RowChange[crdt.Register]) {
	if now := cell.New; now.Meta != cell.Old.Meta {
		put(key, name, func(r *state.Row) bool {
			r.Register = now
			return !now.Empty()
		})
	}
}

// Profile returns the JSON value of the profile key, its tag, and whether the profile exists.
func (read Reader) Profile(ctx context.Context, key string) (string, region.ETag, bool, error) {
	row, ok, err := read.singleRow(ctx, region.Profile, key)
	return row.Register.Value, region.ETag(0).With("", row.Register), ok, err
}

type handleClass struct{ registerClass }

func (handleClass) responseField(row state.Row) (region.Field, bool) {
	claimant := region.ParseHandleState(row.Register).Claimant
	return region.Field{Value: claimant}, claimant != ""
}

// Reservations is the in-memory equivalent of store.Store.Reservations.
func (r Rows) Reservations(limit int) (found []region.Reservation) {
	for _, row := range r.where(func(id RowID) bool { return id.Class == region.Handle }) {
		if reserved := region.ParseHandleState(row.Register).Reservation(row.Key); reserved != nil {
			found = append(found, *reserved)
		}
	}
	slices.SortStableFunc(found, func(a, b region.Reservation) int { return cmp.Compare(a.Batch, b.Batch) })
	return found[:min(len(found), limit)]
}

type counterClass struct{}

func (counterClass) convergentState(row state.Row) any {
	left := crdt.Counter{}
	for log := range row.Counter.Live() {
		left[log] = row.Counter[log].Left()
	}
	return left
}

func (counterClass) originsOfLiveEvents(state.Row) []crdt.Origin { return nil }

func (counterClass) responseField(row state.Row) (region.Field, bool) {
	return region.Field{Value: row.Counter.Value().String()}, row.Counter.Exists()
}

func (counterClass) loadReadSet(rows *state.Rows, get rowGetter) {
	for key, cell := range rows.Counter {
		cell.Old = get(key, "").Counter
		cell.New = maps.Clone(cell.Old)
	}
}

func (counterClass) emitChanges(rows *state.Rows, put changeRecorder) {
	for key, cell := range rows.Counter {
		was, now := cell.Old, maps.Clone(cell.New)
		put(key, "", func(r *state.Row) bool {
			r.Counter = maps.Collect(maps.All(r.Counter))
			for log := range was {
				delete(r.Counter, log)
			}
			maps.Copy(r.Counter, now)
			return len(r.Counter) > 0
		})
	}
}

// Counter returns the value of the counter key in decimal, or "" if the counter does not exist.
func (read Reader) Counter(ctx context.Context, key string) (string, error) {
	row, _, err := read.singleRow(ctx, region.Counter, key)
	if !row.Counter.Exists() {
		return "", err
	}
	return row.Counter.Value().String(), err
}

type tagsClass struct{}

func (tagsClass) convergentState(row state.Row) any { return row.Dots }

func (tagsClass) originsOfLiveEvents(row state.Row) (logs []crdt.Origin) {
	for _, dot := range row.Dots {
		logs = append(logs, dot.Origin)
	}
	return logs
}

func (tagsClass) responseField(row state.Row) (region.Field, bool) {
	return region.Field{Name: row.MemberName}, true
}

func (tagsClass) loadReadSet(rows *state.Rows, get rowGetter) {
	for m, cell := range rows.Tags {
		cell.Old = get(m.Key, m.Name).Dots
		cell.New = slices.Clone(cell.Old)
	}
}

func (tagsClass) emitChanges(rows *state.Rows, put changeRecorder) {
	for m, cell := range rows.Tags {
		named, now := slices.Concat(cell.Old, cell.New), slices.Clone(cell.New)
		put(m.Key, m.Name, func(r *state.Row) bool {
			r.Dots = slices.DeleteFunc(slices.Clone(r.Dots), func(d crdt.Dot) bool {
				return slices.ContainsFunc(named, func(n crdt.Dot) bool { return n.Origin == d.Origin })
			})
			r.Dots = append(r.Dots, now...)
			slices.SortFunc(r.Dots, func(a, b crdt.Dot) int { return a.Origin.Compare(b.Origin) })
			return len(r.Dots) > 0
		})
	}
}

// Tags returns the tags in the set key.
func (read Reader) Tags(ctx context.Context, key string) (tags []string, err error) {
	rows, err := read.dataRows(ctx, region.Tags, key)
	for _, row := range rows {
		tags = append(tags, row.MemberName)
	}
	return tags, err
}

// TagPage is the in-memory equivalent of store.Store.TagPage.
func (read Reader) TagPage(ctx context.Context, key string, q region.TagQuery) (region.Item, error) {
	rows, err := read(ctx, region.Tags, key)
	item, _ := itemOf(region.Ref{Class: region.Tags, Key: key}, rows, &q)
	return item, err
}

type prefsClass struct{}

func (prefsClass) convergentState(row state.Row) any { return row.Register }
func (prefsClass) originsOfLiveEvents(row state.Row) []crdt.Origin {
	return []crdt.Origin{row.Register.Origin}
}

func (prefsClass) responseField(row state.Row) (region.Field, bool) {
	return region.Field{Name: row.MemberName, Value: row.Register.Value, Null: row.Register.Null}, true
}

func (prefsClass) loadReadSet(rows *state.Rows, get rowGetter) {
	for m, cell := range rows.Prefs {
		cell.Old = get(m.Key, m.Name).Register
		cell.New = cell.Old
	}
}

func (prefsClass) emitChanges(rows *state.Rows, put changeRecorder) {
	for m, cell := range rows.Prefs {
		put.recordRegisterChange(m.Key, m.Name, cell)
	}
}

// Prefs returns the fields of the prefs object key, without removed ones, its tag, and whether the object exists.
func (read Reader) Prefs(ctx context.Context, key string) ([]region.Field, region.ETag, bool, error) {
	rows, err := read(ctx, region.Prefs, key)
	item, _ := itemOf(region.Ref{Class: region.Prefs, Key: key}, rows, nil)
	return item.Members, item.ETag, item.Exists, err
}
