package router

import (
	"slices"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region/contract"
)

// writeGroup counts writes in progress that were routed to one region, with no write to another region between them.
type writeGroup struct {
	region string
	count  int
	done   chan struct{} // closed when the group leaves its pendingWrites
}

// pendingWrites lists the writes in progress, oldest first. Each region checks conditions by itself, so a conditional
// write waits for the earlier writes in other regions. It never waits for a later one, which rules out deadlock and
// starvation. The last group stays listed when it is empty, so nothing is allocated while clients remain in one region.
type pendingWrites []*writeGroup

// begin adds a write to region. It returns the write's group, and the earlier groups of other regions.
func (p *pendingWrites) begin(region string) (own *writeGroup, earlier []*writeGroup) {
	if len(*p) == 0 || p.last().region != region {
		p.remove(func(g *writeGroup) bool { return g.count == 0 })
		*p = append(*p, &writeGroup{region: region, done: make(chan struct{})})
	}
	for _, g := range *p {
		if g.region != region {
			earlier = append(earlier, g)
		}
	}
	p.last().count++
	return p.last(), earlier
}

// end removes one write of the given group.
func (p *pendingWrites) end(own *writeGroup) {
	if own.count--; own.count == 0 && len(*p) > 1 && own != p.last() {
		p.remove(func(g *writeGroup) bool { return g == own })
	}
}

// discard removes the writes of a failed region, whose responses may never come.
func (p *pendingWrites) discard(region string) {
	p.remove(func(g *writeGroup) bool { return g.region == region || g.count == 0 })
	*p = append(*p, &writeGroup{done: make(chan struct{})}) // A group that is waited for must not become the last again.
}

func (p *pendingWrites) last() *writeGroup { return (*p)[len(*p)-1] }

func (p *pendingWrites) remove(matches func(*writeGroup) bool) {
	*p = slices.DeleteFunc(*p, func(g *writeGroup) bool {
		if !matches(g) {
			return false
		}
		close(g.done)
		return true
	})
}

// beginWrite registers the request as a write in progress at t. A conditional write then waits for the earlier writes
// in other regions, and adds them to t.minVector. It returns false if they outlast a third of the request's time.
//
// Outside the current region only conditional writes are registered, and none that is restricted to the router's own
// region. All clients would otherwise wait for the replication of each retried or pinned write.
func (f *proxyRequest) beginWrite(t *destination) bool {
	f.endWrite()
	if f.readOnly || !t.isCurrentRegion && (f.ownRegionOnly || !f.isConditionalWrite()) {
		return true
	}
	var earlier []*writeGroup
	f.table.mu.Lock()
	f.writeGroup, earlier = f.table.pendingWrites.begin(t.name)
	t.minVector = f.table.vectorsSeenByClients.requiredFor(t.name) // A write may have ended since t was picked.
	f.table.mu.Unlock()
	if t.raisesMinVector = true; len(earlier) == 0 || !f.isConditionalWrite() {
		return true
	}
	f.earlierWritesPending = !waitForGroups(earlier, time.Until(f.deadline)/3)
	t.minVector = f.table.requiredVector(t.name)
	return !f.earlierWritesPending
}

// endWrite undoes beginWrite. The version vector of the response must have been recorded.
func (f *proxyRequest) endWrite() {
	if f.writeGroup == nil {
		return
	}
	f.table.mu.Lock()
	defer f.table.mu.Unlock()
	f.table.pendingWrites.end(f.writeGroup)
	f.writeGroup = nil
}

// isConditionalWrite reports whether the request is a write with a condition in its headers or in a line of its body.
func (f *proxyRequest) isConditionalWrite() bool {
	return !f.readOnly && (f.headerOptions().isConditional() ||
		f.route.Kind == contract.Batch && f.anyBodyLineMatches(func(text []byte) bool {
			line, _ := contract.PeekLine(text)
			return lineOptions(line).isConditional()
		}))
}

func (m *sharedState) requiredVector(region string) crdt.Vector {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.vectorsSeenByClients.requiredFor(region)
}

// waitForGroups reports whether the writes of all groups end within limit.
func waitForGroups(groups []*writeGroup, limit time.Duration) bool {
	timeout := time.After(limit)
	for _, g := range groups {
		select {
		case <-g.done:
		case <-timeout:
			return false
		}
	}
	return true
}
