package position

import (
	"reflect"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// ElectionState is a region's part in the election of handle leaders (package election). Reports carry it to the peers.
type ElectionState struct {
	Vote           *region.Vote
	NoStoredVote   bool // whether the region's database has no stored vote
	Proposal       *region.Proposal
	EligibleToLead bool
	ResignedTerms  map[string]uint64
}

// Probe is a ping carried in a status report. Peers respond at once with a report that repeats the probe's number,
// which shows that their report is newer than the probe.
type Probe struct {
	ID     uint64    // a random process ID in the upper 32 bits, and a sequence number in the lower
	SentAt time.Time // a lower bound of the time at which the probe was sent
}

// EchoedBy reports whether a peer's response with probe number n acknowledges this probe. It does if n belongs to this
// probe or to a later probe of the same process.
func (q Probe) EchoedBy(n uint64) bool { return n>>32 == q.ID>>32 && n >= q.ID }

// SetElectionState records this region's election state and, if it has changed, sends it to the peers at once.
func (t *Tracker) SetElectionState(s ElectionState) {
	t.lockForUpdate()
	defer t.mu.Unlock()
	if reflect.DeepEqual(s, t.electionState) {
		return
	}
	t.electionState, t.reportNow = s, true
	t.broadcastStatusChange()
}

// SendProbe sends a new probe to all peers, and returns it.
func (t *Tracker) SendProbe() Probe {
	t.lockForUpdate()
	defer t.mu.Unlock()
	return t.sendProbe()
}

func (t *Tracker) sendProbe() Probe {
	t.lastProbe, t.reportNow = Probe{t.lastProbe.ID + 1, time.Now()}, true
	t.wakeWaiters()
	return t.lastProbe
}

// minProbeInterval is the minimum time between two probes that request the peers' positions.
const minProbeInterval = 100 * time.Millisecond

// RequestReports asks the peers to report their positions, unless a probe was just sent.
func (t *Tracker) RequestReports() {
	t.lockForUpdate()
	defer t.mu.Unlock()
	if time.Since(t.lastProbe.SentAt) >= minProbeInterval {
		t.sendProbe()
	}
}

// RequestEarlyRelay marks the entries up to the vector v as urgent. If the region that wrote them has not reported for
// FailoverTimeout, they are fetched from a third region without the usual delay.
func (t *Tracker) RequestEarlyRelay(v crdt.Vector) {
	t.lockForUpdate()
	defer t.mu.Unlock()
	t.positionsToRelayUrgently = v
}
