package store

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/region"
)

// completeTable has a region.Completeness. Like worldTable it is no new version of the schema: under an older build its times stand still.
const completeTable = `create table if not exists completeness (
	region text primary key,
	until  timestamptz not null
) with (fillfactor = 10)`

// reportSchema makes what is missing of the schema report. Grants and other people's views depend on its views, so none is ever
// dropped: a later build may only add columns at their ends, by "create or replace". A region serves also if it may not make them.
const reportSchema = `do $report$ begin
if to_regnamespace('report') is null then create schema report; end if;
if not exists (select from pg_proc where oid = to_regprocedure('report.lenient_jsonb(text)') and prosrc ~ 'SQL_ASCII') then ` + lenientJSONB + `; end if;
%s
exception when insufficient_privilege then
	raise warning 'Pangea cannot make the views of the schema report: %%. Let its role own that schema, and restart the region', sqlerrm;
end $report$`

// writtenAt is the time of a crdt.Stamp.
func writtenAt(stamp string) string {
	return "timestamptz 'epoch' + (" + stamp + " >> 16) * interval '1 millisecond'"
}

// completeView always has a row, so that no condition on all of them is true for want of any.
const completeView = `select region, until from completeness
	union all select region, 'epoch' from log_head where region not in (select region from completeness)`

// reportView adds to the records of a class when they end.
func (l *layout) reportView() string {
	return fmt.Sprintf(`select record.*, coalesce(expires <= now(), false) as hidden, expires from (%s) record left join (
		select key, value::timestamptz as expires from life where class = '%s' and %s) ending using (key)`,
		l.report, l.class, ends)
}

// missingView creates a view. It replaces one that an older build has made without regard to hidden rows or to the encoding, unless
// somebody is using it: a later start then tries again.
func missingView(name, query string) string {
	newest := "" // the part of the query that was added last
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

// createReports makes the views for reports. Their tables must exist.
func (w *Session) createReports(ctx context.Context) error {
	views := w.store.classes.sql("", func(l *layout) string { return missingView("report."+l.class.String(), l.reportView()) })
	texts := "do $texts$ begin " + missingView("text_value", textValues()) + "end $texts$"
	_, err := w.conn.Exec(ctx, completeTable+";"+texts+";"+fmt.Sprintf(reportSchema, views+missingView("report.complete", completeView)), pgx.QueryExecModeSimpleProtocol)
	return unavailable("create the schema report", err)
}

// saveCompleteness changes nothing unless the database has applied the vector in $4 and $5: it may have been replaced by an older copy.
const saveCompleteness = `with covered as (
	select where not exists (select from unnest($4::text[], $5::bigint[]) wanted(origin, seq) left join vector using (origin) where coalesce(applied, 0) < seq)
), gone as (
	delete from completeness where region <> all($1) and region <> all(coalesce($3::text[], '{}')) and exists (select from covered)
)
insert into completeness select region, greatest(until, 'epoch') from covered, unnest($1::text[], $2::timestamptz[]) known(region, until)
on conflict (region) do update set until = excluded.until where excluded.until not in ('epoch', completeness.until)`

// SaveCompleteness stores what report.complete shows. A region whose time is zero keeps the one that it has.
func (s *Store) SaveCompleteness(ctx context.Context, c region.Completeness) error {
	var (
		names, logs []string
		times       []time.Time
		seqs        []uint64
	)
	for name, until := range c.Until {
		names, times = append(names, name), append(times, until)
	}
	for log, seq := range c.Applied {
		logs, seqs = append(logs, log.String()), append(seqs, seq)
	}
	batch := &pgx.Batch{}
	batch.Queue("select set_config('synchronous_commit', 'off', true)") // a crash leaves earlier times, which are true too
	batch.Queue(saveCompleteness, names, times, c.Leaving, logs, seqs)
	return unavailable("save report.complete", s.pool.SendBatch(ctx, batch).Close())
}
