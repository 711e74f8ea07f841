// Package gc runs all background deletion of a region. Each kind of garbage has a Job with its own cursor:
//
//	expired, expired_remote, expired_pinned   records whose expiry has passed               expired.go
//	hidden_rows                               rows of deleted records                       hidden.go
//	tombstones                                tombstones of records                         tombstones.go
//	removed_fields, released_handles          tombstones of fields and of handles           fields.go, handles.go
//	texts, edited_texts                       removed characters                            texts.go
//	logs, idempotency_keys, conflicts         data past its retention period                logs.go, retention.go
//	obsolete_indexes                          secondary indexes that are stale or removed   indexes.go
//
// The jobs index_builds, expired_entries, empty_indexes and packing delete nothing, but run in the same way.
// Package eraser adds two jobs.
// One scheduler runs them all (scheduler.go).
//
// A job works in steps, each of which reads and changes a bounded number of rows. It searches on the readers' connections.
// It changes replicated tables through the writer, by an ordinary write or by a short transaction (transact.go).
// The writer runs both in slices between requests (package schedule), and gives them more time while the backlog of
// collectable garbage grows (backlog.go).
// The jobs that use the writer stop when its session ends. They restart with the next session, because the database may have been
// restored in between.
//
// A log entry is deleted only after every registered peer has applied it (I4), and a tombstone only after every region has
// applied it, so that regions still converge (I7). While a region is unreachable, tombstones and expired records that are not
// pinned therefore accumulate; reads do not return them. A step that fails is retried. Collector.Status reports the backlog of
// each job, and what the job is waiting for.
package gc
