package store_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/store"
)

// packingRig is a database in which packing has not begun.
type packingRig struct {
	headRig
	store *store.Store
}

func newPackingRig(t *testing.T, dsn string) packingRig {
	t.Helper()
	s, session := openAt(t, dsn, 1<<16)
	return packingRig{headRig{session, t, dsn}, s}
}

// enable tries to begin packing, and expects an obstacle that contains the given text, or success if that is "".
func (r packingRig) enable(wantObstacle string) {
	r.t.Helper()
	r.must(r.EnablePackingNow(r.t.Context()))
	step, err := r.store.NextToPack(r.t.Context(), 1)
	if err != nil || step.IsEnabled != (wantObstacle == "") || !strings.Contains(step.Obstacle, wantObstacle) {
		r.t.Fatalf("got %+v, %v; want the obstacle %q", step, err, wantObstacle)
	}
}

func (r packingRig) unpack() error {
	_, err := r.Unpack(r.t.Context(), func(int, int) {})
	return err
}

func (r packingRig) want(expressions, want string) {
	r.t.Helper()
	wantText(r.t, r.dsn, "select concat_ws(' ', "+expressions+")", want)
}

func setField(key, name, value string) region.Write {
	return region.Write{Op: region.PatchPrefs, Key: key, Fields: []region.Field{{Name: name, Value: value, Null: value == ""}}}
}

const versionAndRowCounts = "(table schema_version), (select count(*) from prefs_packed), (select count(*) from prefs_field), (select count(*) from report.prefs)"

func TestPacking_WaitsForDependentsAndLocks(t *testing.T) {
	t.Parallel()
	r := newPackingRig(t, database(t))
	r.exec("create view harmless as table report.prefs")
	for _, c := range []struct{ create, obstacle, drop string }{
		{"view mine as select key from prefs", "view mine", "view mine"},
		{"materialized view mine as select count(*) from prefs", "materialized view mine", "materialized view mine"},
		{"publication mine for table prefs", "publication mine", "publication mine"},
		{"publication mine for all tables", "publication mine", "publication mine"},
		{"trigger mine before update on prefs for each row execute function suppress_redundant_updates_trigger()", "trigger mine", "trigger mine on prefs"},
		{"policy mine on prefs using (true)", "policy mine", "policy mine on prefs"},
		{"function mine() returns bigint return (select count(*) from prefs)", "function mine", "function mine"},
		{"table mine (k text, f text, foreign key (k, f) references prefs on delete cascade)", "table mine", "table mine"},
	} {
		r.exec("create " + c.create)
		r.enable(c.obstacle)
		r.exec("drop " + c.drop)
	}
	dump := begin(t, r.dsn)
	_, err := dump.ExecContext(t.Context(), "lock prefs in access share mode")
	r.must(err)
	r.enable("locked")
	r.commit(setField("k", "a", "1"))
	r.want(versionAndRowCounts, "5 0 1 1")
	r.must(dump.Rollback())
	r.enable("")
	r.commit(setField("k", "b", "2"))
	r.want(versionAndRowCounts+", (select value from harmless)", `14 1 0 1 {"a": 1, "b": 2}`)

	r.exec("create view mine as table prefs")
	if err := r.unpack(); err == nil || !strings.Contains(err.Error(), "view mine") {
		t.Errorf("unpacking beneath a user's view: %v", err)
	}
	r.want(versionAndRowCounts, "14 1 0 1")
}

func TestPacking_KeepsGrants(t *testing.T) {
	t.Parallel()
	r := newPackingRig(t, database(t))
	roles := strings.NewReplacer("@", fmt.Sprintf("Role %d ", time.Now().UnixNano())).Replace
	r.exec(roles(`create role "@early"; create role "@late"; create role "@keys"; create role "@revoked";
		grant select on prefs, report.prefs to "@early" with grant option; grant select (key) on prefs to "@keys"; grant select on prefs to "@revoked"`))
	r.enable("")
	r.commit(setField("k", "a", "1"))
	r.exec(roles(`grant select on prefs to "@late"; revoke select on prefs from "@revoked"`))
	for range 2 {
		r.exec(roles(`set role "@late"; table prefs; set role "@keys"; select key from prefs; reset role`))
		r.want(roles(`has_table_privilege('@early', 'prefs', 'select with grant option'), has_table_privilege('@early', 'report.prefs', 'select'),
			has_column_privilege('@keys', 'prefs', 'value', 'select'), has_table_privilege('@revoked', 'prefs', 'select')`), "t t f f")
		r.must(r.unpack())
	}
}

func TestPacking_DoesNotRaiseTheFormatOfSnapshots(t *testing.T) {
	t.Parallel()
	r := newPackingRig(t, database(t))
	r.enable("")
	r.commit(setField("k", "a", "1"))
	r.Close()
	r = newPackingRig(t, r.dsn)
	r.must(r.store.Snapshot(t.Context(), func(s *store.Snapshot) error {
		if s.Header.Format != 1 || s.Header.HasDeletions || r.Head().MaxAppliedFormat != 0 {
			t.Errorf("the header is %+v, and the head %+v", s.Header, r.Head())
		}
		return nil
	}))
}

// The restored version includes the features that were first used while the database was packed.
func TestUnpack_ContinuesAfterAnInterruption(t *testing.T) {
	t.Parallel()
	r := newPackingRig(t, database(t))
	r.enable("")
	writes := []region.Write{edit("text", 0, 0, "a")}
	for i := range 2100 {
		writes = append(writes, setField(fmt.Sprint(i), "a", "1"), setField(fmt.Sprint(i), "b", "2"), setField(fmt.Sprint(i), "b", ""))
	}
	r.commit(writes...)
	r.exec("create table expected as table prefs")
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	if _, err := r.Unpack(ctx, func(done, _ int) {
		if done > 0 {
			interrupt()
		}
	}); err == nil {
		t.Fatal("Unpack has ignored the interruption")
	}
	r.want(versionAndRowCounts, "14 100 4000 2100")
	r.Close()
	r = newPackingRig(t, r.dsn)
	if step, err := r.store.NextToPack(t.Context(), 4); fmt.Sprint(step.Keys) != "[0 1]" {
		t.Errorf("a region would continue with %+v, %v", step, err)
	}
	r.must(r.unpack())
	r.want(versionAndRowCounts+", exists (table expected except table prefs), (select relkind from pg_class where oid = 'prefs'::regclass)", "7 0 4200 2100 f r")
	r.enable("")
	r.commit(setField("0", "a", "2"))
	r.want(versionAndRowCounts, "14 1 4198 2100")
}
