package store

import (
	"context"
	"errors"
	"fmt"
	"iter"

	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
)

// Snapshot is the region's whole state at one moment, and how far each log had come in
// it: what another region joins. It is valid until the function that Store.Snapshot calls returns.
type Snapshot struct {
	Header region.SnapshotHeader

	classes *classes

	ctx  context.Context
	stop context.CancelFunc
	tx   pgx.Tx
	pins region.Pins
}

// Snapshot calls use with a snapshot. Rows are read as they are asked for, so memory does not
// grow with the state. To leave a sequence early ends the snapshot.
func (s *Store) Snapshot(ctx context.Context, use func(*Snapshot) error) error {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	return s.frozen(ctx, func(tx pgx.Tx) error {
		snap := &Snapshot{classes: &s.classes, ctx: ctx, stop: stop, tx: tx}
		err := snap.readHeader(s.cfg.Region)
		if err == nil {
			snap.pins, err = s.readPins(ctx, tx)
		}
		if err != nil {
			return unavailable("begin a snapshot", err)
		}
		return use(snap)
	})
}

func (s *Snapshot) readHeader(donor string) error {
	// A sort would hold the first row back until the last is read.
	if _, err := s.tx.Exec(s.ctx, "set local enable_sort = off"); err != nil {
		return err
	}
	rows, _ := s.tx.Query(s.ctx, "select "+progressColumns+` from positions
		union all
		select region || case when epoch = 1 then '' else '.' || epoch end, seq, checksum, seq, ordinal from log_head`)
	var err error
	s.Header.Donor = donor
	if s.Header.Logs, err = scanProgress(rows); err != nil {
		return err
	}
	h, applied := &s.Header, format.Version(0)
	err = s.tx.QueryRow(s.ctx, "select clock, "+s.classes.estimate()+", "+s.classes.format()+", ("+appliedFormat()+") from log_head").
		Scan(&h.Floor, &h.Rows, &h.Format, &applied)
	h.Format, h.Deletions = max(h.Format, applied), applied > 0
	return err
}

// estimate is about how many rows there are.
func (c *classes) estimate() string {
	tables := c.sql(", ", func(l *layout) string { return "'" + l.table + "'" })
	return "(select coalesce(sum(n_live_tup), 0)::bigint from pg_stat_user_tables where relname in ('life', " + tables + "))"
}

// format is the oldest one that has all classes with rows.
func (c *classes) format() string {
	return "greatest(1, " + c.sql(", ", func(l *layout) string {
		if l.class.Format() == format.Initial {
			return ""
		}
		return fmt.Sprintf("case when exists (select from %s) then %d end", l.table, l.class.Format())
	}) + ")"
}

// Rows yields the state in the order of state.Row, tombstones included, without the keys that stay in this region.
func (s *Snapshot) Rows() iter.Seq2[state.Row, error] {
	return func(yield func(state.Row, error) bool) {
		var tables []iter.Seq2[state.Row, error]
		for _, class := range s.classes.all() {
			tables = append(tables, s.classRows(class))
		}
		for _, rows := range append(tables, s.erasures()) {
			for row, err := range rows {
				if !yield(row, err) || err != nil {
					return
				}
			}
		}
	}
}

// snapshotRows yields the rows of a class. toRow makes one of its value.
func snapshotRows[R any](s *Snapshot, class region.Class, keys span, sql string, scan scanner[R], toRow func(R) state.Row) iter.Seq2[state.Row, error] {
	return func(yield func(state.Row, error) bool) {
		rows, _ := s.tx.Query(s.ctx, sql, keys.after, keys.last)
		err := scan(rows, func(key, name string, value R) error {
			row := toRow(value)
			row.Class, row.Key, row.Name = class, key, name
			if s.pins.Keep(class, key) {
				return nil
			}
			return s.more(yield(row, nil))
		})
		if err != nil && err != errStopped {
			yield(state.Row{}, unavailable("read the snapshot", err))
		}
	}
}

// errStopped: the consumer of a sequence wants no more.
var errStopped = errors.New("stopped")

// more ends the snapshot unless its consumer wants more: the connection would only be free once it had
// read all other rows.
func (s *Snapshot) more(wanted bool) error {
	if wanted {
		return nil
	}
	s.stop()
	return errStopped
}

// Waiting yields the entries of other logs that are stored and not applied.
func (s *Snapshot) Waiting() iter.Seq2[region.Record, error] {
	return func(yield func(region.Record, error) bool) {
		for _, log := range s.Header.Vector().Origins() {
			p := s.Header.Logs[log]
			if p.Stored == p.Applied {
				continue
			}
			rows, _ := s.tx.Query(s.ctx, "select seq, payload from "+entryOf(log)+" and seq > $1 order by seq", p.Applied)
			var r region.Record
			_, err := pgx.ForEachRow(rows, []any{&r.Seq, &r.Payload}, func() error { return s.more(yield(r, nil)) })
			if err != nil && err != errStopped {
				yield(region.Record{}, unavailable("read waiting entries", err))
			}
			if err != nil {
				return
			}
		}
	}
}
