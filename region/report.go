package region

import (
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/format"
)

// Report is what a region tells every peer each second and after each apply. It
// is the only message besides the log: liveness, retention, acknowledgements,
// freshness and lag all come from it.
type Report struct {
	Origin    crdt.Origin    // who reports, and its current log
	Instance  string         // the process that reports: another may know less (I14)
	Head      Head           // end of that log
	Stored    crdt.Vector    // entries in its database, applied or not: this acknowledges
	Applied   crdt.Vector    // entries it shows to readers
	Rests     crdt.Vector    // entries it lacks, and that entries it stores depend on
	Ordinals  crdt.Vector    // the same as Applied, counted in events
	Floors    crdt.Vector    // first entry that it can still serve of each log
	Ready     bool           // it serves clients
	Needs     bool           // it needs a snapshot and can take one, though it may serve
	Leaving   bool           // it is not in its topology.yaml any more, and waits until its peers store all that it does
	Unproven  bool           // it asks what peers store of its log, to know whether it may continue it (I14)
	Salvaging bool           // its stream may have entries of its former logs that no region stores
	Doubtful  bool           // its database may lack decisions about handles that a peer knows
	Unmet     bool           // it may lack deletions that others have forgotten
	Stalled   bool           // a merge has failed, and has not succeeded since
	Till      uint32         // the epoch that names the till from which it sells stock; older builds send 0
	Round     uint64         // how often the process has started to ask its peers (I13)
	Format    format.Version // the newest format of entries that it reads; older builds send 0, which means 1
	SentAt    time.Time      // its physical clock
	Beat      time.Time      // by that clock: Head has all writes that it had begun before. Older builds send none
	Echoes    map[string]Echo
	Parting   []string // regions that are no longer in its topology.yaml, and whose entries it may still store

	// Sums are the checksums of the peers' present logs, up to Stored.
	Sums map[crdt.Origin]Checksum
	// World is the digest of the topology.yaml by which the region decides about handles. The
	// first release sends none.
	World string
	// Pins are pins that the region honours. Those of its topology.yaml may be omitted. Older builds send none.
	Pins Pins

	Vote     *Vote             // nil if it does not vote: an older build, or a database that has forgotten its vote
	Withheld bool              // it may have a vote that it cannot confirm now, and that nobody may take for forgotten
	Proposes *Proposal         // nil if it proposes nothing
	Able     bool              // it could decide about handles
	Resigned map[string]uint64 // by home, the last term in which it decides no more
	Folds    bool              // it knows that the spellings of a handle are one name (Fold)
	Ask      uint64            // a question that peers answer at once: an answer shows that they still follow the sender. Older builds send 0
}

// Feature reports whether the build that sent a report has something that older ones lack. Regions
// use it once all of them have it: see position.View.PeersWithout.
type Feature func(*Report) bool

// Reads is that a build reads entries of a format.
func Reads(version format.Version) Feature {
	return func(r *Report) bool { return r.Format >= version }
}

// FoldsNames is that the spellings of a handle are one name (Fold).
func FoldsNames(r *Report) bool { return r.Folds }

// Votes is that a region votes on who decides about handles.
func Votes(r *Report) bool { return r.Ask > 0 }

// Head is the end of a log.
type Head struct {
	Seq      uint64
	Ordinal  uint64
	Checksum Checksum
}

// Echo returns a report's round and send time to its sender, with the time it arrived,
// both times by the clock of who reads them: enough to estimate the clocks' difference as
// NTP does (RFC 5905, section 8).
type Echo struct {
	Instance   string    // which process of that region is answered; "" if none can be yet
	Round      uint64    // and which of its questions
	Epoch      uint32    // the last of that region's that was ever heard of; 0 if that is not known
	Former     uint32    // the last one that was known before its present process was heard
	Ask        uint64    // the question of its last report
	Promised   Ballot    // a later one than its last report says, which it has promised before; zero if there is none
	SentAt     time.Time // by the clock of the region it came from
	ReceivedAt time.Time // by the clock of the region it came to
}

// Lag is how far a region is behind one log.
type Lag struct {
	Entries uint64
	Writes  uint64
	// Age of the oldest entry not applied, corrected for the clocks' difference.
	// Zero when nothing is missing.
	Age time.Duration
	// Silent means that no region in reach hears the log's origin, and that Age is the time since one last did.
	Silent bool
	// Via is the peer that says where the log ends, while its origin is silent here.
	Via string
	// Left is the time until nothing is missing, at the recent rates of writes and of applied
	// entries. It is negative while unknown: in the first second, and when the lag does not
	// shrink.
	Left time.Duration
}
