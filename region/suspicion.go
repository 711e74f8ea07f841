package region

// RollbackSuspicion is the reason why a database may lack writes that its own region has committed (I14). Higher values are
// stronger reasons. It is stored in the database, because it must survive a restart (I10, I13).
type RollbackSuspicion int16

const (
	NoSuspicion            RollbackSuspicion = iota
	SuspectUnconfirmedLogs                   // no reachable peer could confirm that the database has everything that this region wrote earlier
	SuspectEmptyDatabase                     // the database started empty, and may have been wiped; not all peers have confirmed that the region is new
	SuspectRollback                          // the database is known to be rolled back or replaced, so the missing entries must be fetched
)
