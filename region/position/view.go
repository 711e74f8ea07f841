package position

import (
	"maps"
	"slices"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/recovery"
)

// View is what a region knew of itself and its peers at one moment. It is immutable: its methods take no lock and
// read no clock, so their answers are consistent with each other. Callers must not change the maps that they return.
type View struct {
	*facts
	at    time.Time // the moment, by the monotonic clock
	clock time.Time // the same by the region's clock
}

// facts is what a Tracker has recorded. A vector or a report in it may be replaced, but is never changed.
type facts struct {
	self     string
	instance string // this process, as peers echo it

	local    *Local
	replaced uint64                 // as in Replacements
	peers    []*peer                // by name
	witness  *peer                  // it has no part in the data; nil if there is none
	removed  map[string]crdt.Vector // regions that are no longer in topology.yaml, and the last log of each
	parting  map[string]uint64      // of those, the receipts that were begun when their link was closed, or stillRead
	flows    map[crdt.Origin]flow
	sought   crdt.Vector // as in Tracker.RelayEarly

	heartbeat   time.Time // when the writer last showed that it is alive
	writerError string    // why the writer has no database, with a leading colon, or "" while it has one

	data      recovery.Data
	receipts  receipts
	agreement agreement
	meeting   meeting
	pins      pinning
	stall     stall

	leaving  time.Time    // since when the region leaves the world; zero if it does not
	without  region.World // the world that it leaves
	sealed   time.Time    // since when it is to store no more of what others write; zero if it is not
	gathered time.Time    // since when all regions are ready and reachable; zero if they are not

	changed chan struct{} // closed and replaced whenever anything above changes
	stirred chan struct{} // the same, but not for changes of positions alone
}

// clone returns a copy that later changes of f do not affect.
func (f *facts) clone() *facts {
	c := *f
	c.peers = make([]*peer, len(f.peers))
	for i, p := range f.peers {
		c.peers[i] = new(*p)
	}
	if f.witness != nil {
		c.witness = new(*f.witness)
	}
	c.removed, c.flows, c.meeting = maps.Clone(f.removed), maps.Clone(f.flows), f.meeting.clone()
	c.parting, c.receipts.open = maps.Clone(f.parting), slices.Clone(f.receipts.open)
	return &c
}

// Local is the last committed state; nil before the writer has opened the database.
func (v View) Local() *Local { return v.local }

// Replacements counts how often the database was replaced by one that lacks something.
func (v View) Replacements() uint64 { return v.replaced }

// Changed is closed when the view is outdated.
func (v View) Changed() <-chan struct{} { return v.changed }

// StatusChanged is closed when anything but positions has changed.
func (v View) StatusChanged() <-chan struct{} { return v.stirred }
