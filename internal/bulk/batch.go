package bulk

import (
	"bytes"
	"context"
	"slices"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

const (
	// minRowsInsertedSeparately is the number of new rows from which a plain INSERT saves more than a statement costs.
	minRowsInsertedSeparately = 8
	// maxReusedBytes is the capacity above which Reset releases a batch's memory.
	maxReusedBytes = 1 << 20
)

// Strategy selects how upserts find their rows.
type Strategy int

const (
	// OnConflict writes all rows with INSERT ON CONFLICT.
	OnConflict Strategy = iota
	// InsertNew writes the rows that were added as new with a plain INSERT, which searches the index once instead of
	// twice. It may fail with a unique violation if such a row exists.
	InsertNew
	// NewestFirst is for tables in which an old snapshot keeps all versions of a row. ON CONFLICT would visit them all.
	// It requires that enable_seqscan is off.
	NewestFirst
)

// Batch collects statements and their rows. Statements run in the order of their first use, except that a Delete runs
// before the other statements of its table. The zero Batch is empty.
type Batch struct {
	queue []queued
	rows  []row
	data  []byte // the encoded values of all rows

	// Send reuses these buffers.
	spans  []span
	params [][]byte
	arrays []byte
}

// queued is a Statement or, if that is nil, SQL with arguments that pgx encodes.
type queued struct {
	statement *Statement
	sql       string
	args      []any
}

type row struct {
	span
	statement *Statement
	isNew     bool
}

// Reset empties the batch for reuse.
func (b *Batch) Reset() {
	if cap(b.data) > maxReusedBytes {
		*b = Batch{}
	}
	clear(b.queue)
	b.queue, b.rows, b.data = b.queue[:0], b.rows[:0], b.data[:0]
}

// Len returns the number of statements that were used.
func (b *Batch) Len() int { return len(b.queue) }

// Queue adds a statement with any arguments that pgx supports.
func (b *Batch) Queue(sql string, args ...any) {
	b.queue = append(b.queue, queued{sql: sql, args: args})
}

// Add adds a row for s. A value is a string, NullableText, []byte, int64, uint64 or time.Time.
func (b *Batch) Add(s *Statement, values ...any) { b.Put(s, false, values...) }

// Put is like Add for an upsert. isNew is true if the caller knows that the table has no row with this key.
func (b *Batch) Put(s *Statement, isNew bool, values ...any) {
	if !slices.ContainsFunc(b.queue, func(q queued) bool { return q.statement == s }) {
		at := slices.IndexFunc(b.queue, func(q queued) bool { return s.deletes && q.statement != nil && q.statement.table == s.table })
		if at < 0 {
			at = len(b.queue)
		}
		b.queue = slices.Insert(b.queue, at, queued{statement: s})
	} else if s.multi == "" {
		panic("bulk: a second row was added for a statement that takes one")
	}
	start := len(b.data)
	for _, v := range values {
		b.data = appendValue(b.data, v)
	}
	b.rows = append(b.rows, row{span{start, len(b.data)}, s, isNew})
}

// Send runs the batch. Outside a transaction, Postgres runs it as one implicit transaction. The batch is unchanged, and
// may be sent again.
func (b *Batch) Send(ctx context.Context, conn *pgx.Conn, strategy Strategy) error {
	e := execution{Batch: b, ctx: ctx, conn: conn}
	for _, q := range b.queue {
		if q.statement == nil {
			e.addQuery(q.sql, q.args)
		} else {
			e.addStatement(q.statement, strategy)
		}
	}
	if e.err != nil {
		return e.err
	}
	return conn.PgConn().ExecBatch(ctx, &e.messages).Close()
}

// execution builds the protocol messages of one Send. After an error it adds nothing more.
type execution struct {
	*Batch
	ctx      context.Context
	conn     *pgx.Conn
	messages pgconn.Batch
	err      error
}

// prepare returns the prepared statement for sql, or nil after an error. Only the first use takes a round trip.
func (e *execution) prepare(sql string) (prepared *pgconn.StatementDescription) {
	if e.err == nil {
		prepared, e.err = e.conn.Prepare(e.ctx, sql, sql)
	}
	return prepared
}

func (e *execution) addQuery(sql string, args []any) {
	if prepared := e.prepare(sql); prepared != nil {
		var query pgx.ExtendedQueryBuilder
		e.err = query.Build(e.conn.TypeMap(), prepared, args)
		e.messages.ExecStatement(prepared, query.ParamValues, query.ParamFormats, nil)
	}
}

// addStatement adds the rows of s, in the form of s that is cheapest for them.
func (e *execution) addStatement(s *Statement, strategy Strategy) {
	rows := e.appendRowsOf(e.spans[:0], s, true)
	if strategy == InsertNew && len(rows) >= minRowsInsertedSeparately {
		e.addArrays(s, s.insertOnly, rows)
		rows = rows[:0]
	}
	rows = e.appendRowsOf(rows, s, false)
	switch e.spans = rows; {
	case strategy == NewestFirst && s.newestFirst != "":
		e.addArrays(s, s.newestFirst, rows)
	case len(rows) == 1 && s.single != "":
		e.params = appendScalars(e.params[:0], e.data, rows[0])
		e.addWithParams(s.single)
	case len(rows) > 0:
		e.addArrays(s, s.multi, rows)
	}
}

func (e *execution) appendRowsOf(to []span, s *Statement, isNew bool) []span {
	for _, r := range e.rows {
		if r.statement == s && r.isNew == isNew {
			to = append(to, r.span)
		}
	}
	return to
}

// addArrays adds sql with one array for each column. The rows of an upsert are sorted, so that consecutive rows use the
// same pages of the index.
func (e *execution) addArrays(s *Statement, sql string, rows []span) {
	if s.insertOnly != "" {
		slices.SortFunc(rows, func(a, b span) int { return bytes.Compare(a.firstValue(e.data), b.firstValue(e.data)) })
	}
	e.params, e.arrays = e.params[:0], e.arrays[:0]
	for _, elementType := range s.types {
		start := len(e.arrays)
		e.arrays = appendArray(e.arrays, e.data, rows, elementType)
		e.params = append(e.params, e.arrays[start:])
	}
	e.addWithParams(sql)
}

func (e *execution) addWithParams(sql string) {
	if prepared := e.prepare(sql); prepared != nil {
		e.messages.ExecStatement(prepared, e.params, []int16{pgx.BinaryFormatCode}, nil)
	}
}
