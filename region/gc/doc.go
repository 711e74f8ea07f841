// Package gc runs all background deletion of a region. Each kind of garbage has a Job with its own cursor:
//
//	expired, expired_remote, expired_pinned   records whose expiry has passed               expired.go
//	hidden_rows                               rows of deleted records                       hidden.go
//	tombstones                                tombstones of records                         tombstones.go
//	removed_fields, released_handles          tombstones of fields and of handles           fields.go, handles.go
//	texts, edited_texts                       removed characters                            texts.go
//	logs, idempotency_keys, conflicts         what retention no longer keeps                logs.go, retention.go
//
// Package eraser adds two jobs. One scheduler runs them all (scheduler.go).
//
// A job works in steps, each of which reads and changes a bounded number of rows. It searches on the readers' connections.
// It changes replicated tables through the writer, by an ordinary write or by a short transaction (transact.go).
// The jobs that use it run during one session of the writer, and begin anew with the next one, whose database may be another.
package gc
