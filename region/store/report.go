package store

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/region"
)

// createReportSchema creates the missing objects of the SQL schema "report". It never drops a view, because users'
// grants and views depend on them. A missing privilege causes only a warning.
const createReportSchema = `do $report$ begin
if to_regnamespace('report') is null then create schema report; end if;
if not exists (select from pg_proc where oid = to_regprocedure('report.lenient_jsonb(text)') and prosrc ~ 'SQL_ASCII') then ` + createLenientJSONBFunctionSQL + `; end if;
%s
exception when insufficient_privilege then
	raise warning 'Pangea cannot make the views of the schema report: %%. Let its role own that schema, and restart the region', sqlerrm;
end $report$`

// stampToTimestampSQL returns an SQL expression that converts a crdt.Stamp to a timestamptz.
func stampToTimestampSQL(stamp string) string {
	return "timestamptz 'epoch' + (" + stamp + " >> 16) * interval '1 millisecond'"
}

// writeWatermarkViewSQL selects, for each region, the time up to which its writes have been applied here. It always
// includes this region, so that a check over all rows cannot pass on an empty result.
const writeWatermarkViewSQL = `select region, until from completeness
	union all select region, 'epoch' from log_head where region not in (select region from completeness)`

// reportViewSQL returns the query that defines this table's view in the SQL schema "report": the records, joined with
// their expiry times.
func (l *tableLayout) reportViewSQL() string {
	return fmt.Sprintf(`select record.*, coalesce(expires <= now(), false) as hidden, expires from (%s) record left join (
		select key, value::timestamptz as expires from life where class = '%s' and %s) ending using (key)`,
		l.selectForReportViewSQL, l.class, whereIsExpiryRow)
}

// ensureViewSQL returns PL/pgSQL that creates a missing view or replaces an outdated one. A view that is in use is
// replaced at the region's next start.
func ensureViewSQL(name, query string) string {
	newest := "" // a substring that only the view's current definition contains
	for _, part := range []string{"cleared:", "getdatabaseencoding"} {
		if strings.Contains(query, part) {
			newest = part
		}
	}
	return fmt.Sprintf(`if to_regclass('%[1]s') is null then create view %[1]s as %[2]s;
		elsif '%[3]s' <> '' and strpos(pg_get_viewdef(to_regclass('%[1]s')), '%[3]s') = 0 then
			begin create or replace view %[1]s as %[2]s;
			exception when lock_not_available then raise warning 'Pangea cannot update the view %[1]s, which is in use. It tries again at its next start';
			end;
		end if;
`, name, query, newest)
}

// createReportViews creates the views for SQL reports. The underlying tables must exist.
func (w *Session) createReportViews(ctx context.Context) error {
	views := w.store.classes.joinSQLFragments("", func(l *tableLayout) string { return ensureViewSQL("report."+l.class.String(), l.reportViewSQL()) })
	texts := "do $texts$ begin " + ensureViewSQL("text_value", textValuesSQL()) + "end $texts$"
	_, err := w.conn.Exec(ctx, texts+";"+fmt.Sprintf(createReportSchema, views+ensureViewSQL("report.complete", writeWatermarkViewSQL)), pgx.QueryExecModeSimpleProtocol)
	return wrapUnavailable("create the schema report", err)
}

// saveWriteWatermarksSQL stores the time up to which each region's writes have been applied. To guard against a
// rolled-back database, it does nothing unless the version vector in $4 and $5 has been applied.
const saveWriteWatermarksSQL = `with covered as (
	select where not exists (select from unnest($4::text[], $5::bigint[]) wanted(origin, seq) left join vector using (origin) where coalesce(applied, 0) < seq)
), gone as (
	delete from completeness where region <> all($1) and region <> all(coalesce($3::text[], '{}')) and exists (select from covered)
)
insert into completeness select region, greatest(until, 'epoch') from covered, unnest($1::text[], $2::timestamptz[]) known(region, until)
on conflict (region) do update set until = excluded.until where excluded.until not in ('epoch', completeness.until)`

// SaveWriteWatermarks stores, for each region, the time up to which all of its writes have been applied here. The view
// report.complete shows these times. A zero time leaves that region's stored time unchanged.
func (s *Store) SaveWriteWatermarks(ctx context.Context, c region.WriteWatermarks) error {
	var (
		names, logs []string
		times       []time.Time
		seqs        []uint64
	)
	for name, until := range c.CompleteUntil {
		names, times = append(names, name), append(times, until)
	}
	for log, seq := range c.Applied {
		logs, seqs = append(logs, log.String()), append(seqs, seq)
	}
	batch := &pgx.Batch{}
	batch.Queue("select set_config('synchronous_commit', 'off', true)") // Losing this update in a crash is safe: the older times remain valid lower bounds.
	batch.Queue(saveWriteWatermarksSQL, names, times, c.LeavingRegions, logs, seqs)
	return wrapUnavailable("save report.complete", s.pool.SendBatch(ctx, batch).Close())
}
