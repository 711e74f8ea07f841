package position

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/region"
)

// stalls is how long the writer may stand still before its region is not able to decide. It shows that it is
// alive each second.
const stalls = 2500 * time.Millisecond

// CanCommit reports whether the writer is alive, and has a database that takes writes.
func (v View) CanCommit() bool {
	return v.local != nil && !v.local.Full && v.writerError == "" && v.at.Sub(v.heartbeat) < stalls
}

// CanSettle reports whether the writer would end a reservation for a batch of this region (I15).
func (v View) CanSettle() bool { return v.CanCommit() && v.WhyLeaving() == "" && v.HasOwnDecisions() }

// WhyLeaving says why the region accepts no more writes; "" if it does.
func (v View) WhyLeaving() string {
	if v.leaving.IsZero() {
		return ""
	}
	return "topology.yaml does not have this region any more"
}

// Sealed reports whether the region stores no more of what others write, so that these do not count on it.
func (v View) Sealed() bool {
	return !v.sealed.IsZero()
}

// PeersWithout lists the regions whose build lacks a feature, as far as is known.
func (v View) PeersWithout(than region.Feature) []string {
	return names(v.which(func(p *peer) bool { return !p.lastSeen.IsZero() && !than(&p.report) }))
}

// newerBuild warns of a peer that may write entries which this build cannot read.
func (v View) newerBuild(name string) string {
	if p := v.peer(name); p != nil && p.report.Format > format.Newest {
		return fmt.Sprintf("; %s runs a newer build: if this goes on, start that build here too", name)
	}
	return ""
}

// AllRead reports whether WhyUnread has no objection to a format. It is cheap enough for each commit.
func (v View) AllRead(version format.Version) bool {
	inUse := v.local != nil && v.local.Format >= version
	return !slices.ContainsFunc(v.peers, func(p *peer) bool {
		if p.lastSeen.IsZero() {
			return p.registered && !inUse
		}
		return p.report.Format < version
	})
}

// WhyUnread says why the region must not write an event of a format now, from format.Deletion on; "" if it may. what names
// such events.
func (v View) WhyUnread(version format.Version, what string) string {
	switch older := v.PeersWithout(region.Reads(version)); {
	case len(older) > 0:
		return fmt.Sprintf("an older build, which lacks %s, runs in %s", what, strings.Join(older, " and "))
	case v.local != nil && v.local.Format >= version:
		return ""
	}
	if unheard := names(v.which(func(p *peer) bool { return p.registered && p.lastSeen.IsZero() })); len(unheard) > 0 {
		return fmt.Sprintf("the first %s wait for %s, which may run an older build", what, strings.Join(unheard, " and "))
	}
	return ""
}

// WhyUnwritable says why the region must not write to a class now; "" if it may.
func (v View) WhyUnwritable(class region.Class) string {
	if class.Format() == format.Initial { // every build knows it
		return ""
	}
	older := v.PeersWithout(region.Reads(class.Format()))
	switch {
	case len(older) > 0:
		return fmt.Sprintf("an older build, which lacks the class %s, runs in %s", class, strings.Join(older, " and "))
	case class != region.Text || len(v.peers) == 0 || v.meeting.ready.done:
		return ""
	case len(v.meeting.ready.had) == 0:
		return "no other region has been in reach since this one started"
	}
	return "what other regions had when this one started is still being applied"
}
