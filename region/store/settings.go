package store

import (
	"context"
	"fmt"
	"strings"

	"github.com/jackc/pgx/v5"
)

// settings are those of every connection, whatever server, database and role have. Statements are
// planned once, since to plan a read costs more than to run it, and perhaps while the tables are still
// empty. So they must use indexes, in order: for a page of a log a bitmap scan would read all that follows.
// That makes the plan of a table without an index, as log_head, look so expensive that Postgres up to 17 would
// compile it at each commit (JIT), in 60 to 100 ms.
// A snapshot takes hours if it is large, and its reader up to two minutes for a part of it.
func settings() map[string]string {
	return map[string]string{
		"plan_cache_mode": "force_generic_plan", "enable_seqscan": "off", "enable_bitmapscan": "off", "jit": "off",
		"client_encoding": "UTF8", "statement_timeout": "0", "idle_session_timeout": "0", "idle_in_transaction_session_timeout": "3min",
	}
}

// wholeTables begins a transaction that reads whole tables. Without it they are read in the same way, but beside the
// cost of that all others vanish, and Postgres may sort rows where a hash table would do.
const wholeTables = "set local enable_seqscan = on"

// insist sets what cannot be a startup parameter: transaction_timeout, which older servers do not know, and
// synchronous_commit, if commits would not wait for the disks of the server and its synchronous standby (I1). It also sets
// the startup parameters that a pooler has dropped, and the isolation level: under a stricter one, concurrent transactions
// would fail each other. That is no startup parameter, because PgBouncer refuses those that its configuration does not list.
func insist(ctx context.Context, conn *pgx.Conn) error {
	parameters := []string{"('default_transaction_isolation', 'read committed')"}
	for name, value := range settings() {
		parameters = append(parameters, fmt.Sprintf("('%s', '%s')", name, value))
	}
	_, err := conn.Exec(ctx, `select set_config(name, case name when 'transaction_timeout' then '0' else 'on' end, false) from pg_settings
		where name = 'transaction_timeout' or name = 'synchronous_commit' and setting in ('off', 'local', 'remote_write')
		union all select set_config(name, value, false) from (values `+strings.Join(parameters, ", ")+`) as s(name, value)
		where current_setting(name) <> value`)
	return err
}
