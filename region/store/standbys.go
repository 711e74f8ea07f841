package store

import "context"

// countAsyncStandbysSQL counts the physical standbys, unless commits wait for a standby.
//
// A role without pg_monitor sees NULL in sync_state, so the query reads the setting instead. While that is not empty, no
// commit returns without a standby. The other conditions exclude logical subscribers, which connect to a database; both
// connections of a base backup; and programs that archive the WAL. Every role can read their columns.
const countAsyncStandbysSQL = `select count(*) from pg_stat_replication r join pg_stat_activity a using (pid)
	where current_setting('synchronous_standby_names') = ''
	and a.datid is null
	and pid not in (select pid from pg_stat_progress_basebackup)
	and not exists (select from pg_replication_slots where active_pid = pid and slot_name ~ '^pg_basebackup_')
	and r.application_name not in ('pg_basebackup', 'pg_receivewal', 'barman_receive_wal')`

// CountAsyncStandbys returns the number of connected standbys if none of them is synchronous. It returns 0 otherwise, and
// if the server hides its standbys.
func (s *Store) CountAsyncStandbys(ctx context.Context) (n int, err error) {
	err = s.pool.QueryRow(ctx, countAsyncStandbysSQL).Scan(&n)
	if isFunctionUnavailable(err) {
		return 0, nil
	}
	return n, wrapUnavailable("count the standbys", err)
}
