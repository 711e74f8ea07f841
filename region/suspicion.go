package region

// Suspicion is the reason why a database may lack writes that its own region has committed (I14). Higher values are
// stronger reasons. It is stored in the database, because it must survive a restart (I10, I13).
type Suspicion int16

const (
	NoSuspicion        Suspicion = iota
	SuspectUnconfirmed           // no reachable peer could confirm that the database has all of the region's previous logs
	SuspectEmpty                 // the database was created empty, perhaps to replace a lost one, and not all peers have ruled that out
	SuspectRollback              // the database is known to be rolled back or replaced, so the missing entries must be fetched
)
