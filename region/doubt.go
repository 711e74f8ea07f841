package region

// Suspicion is the reason why a database may lack writes that its own region has committed (I14). Higher values are
// stronger reasons. It is stored in the database, because it must survive a restart (I10, I13).
type Doubt int16

const (
	NoDoubt Doubt = iota
	Unheard       // no reachable peer could confirm that the database has all of the region's previous logs
	Empty         // the database was created empty, perhaps to replace a lost one, and not all peers have ruled that out
	Older         // the database is known to be rolled back or replaced, so the missing entries must be fetched
)
