package position

import (
	"slices"
	"time"

	"github.com/pangea-db/pangea/region"
)

// clock estimates a peer's clock as NTP does: from the recent exchange with the shortest round
// trip (RFC 5905, section 8). It advances by the monotonic clock, so a step of this region's
// clock does not change it.
type clock struct {
	theirs time.Time // the peer's clock
	at     time.Time // when it showed that; zero if unknown
	rtt    time.Duration
}

// keepExchange is how long the best exchange is preferred to a worse one.
const keepExchange = time.Minute

// observe evaluates the exchange that r ends. received is its arrival by this region's clock. An
// exchange that contradicts a better one replaces it: the peer's clock has stepped since.
func (c *clock) observe(r region.Report, self string, received time.Time) {
	echo, ok := r.Echoes[self]
	if !ok || echo.SentAt.IsZero() {
		return
	}
	rtt := received.Sub(echo.SentAt) - r.SentAt.Sub(echo.ReceivedAt)
	theirs := r.SentAt.Round(0).Add(rtt / 2)
	stepped := c.ahead(theirs, time.Now()).Abs() > (rtt+c.rtt)/2
	if rtt < 0 || !c.at.IsZero() && rtt > c.rtt && time.Since(c.at) < keepExchange && !stepped {
		return
	}
	c.theirs, c.at, c.rtt = theirs, time.Now(), rtt
}

// ahead is how far the peer's clock is ahead of one that shows now at the moment at; 0 if unknown.
func (c *clock) ahead(now, at time.Time) time.Duration {
	if c.at.IsZero() {
		return 0
	}
	return c.theirs.Add(at.Sub(c.at)).Sub(now)
}

func (v View) offset(p *peer) time.Duration { return p.clock.ahead(v.clock, v.at) }

// ClockOffset estimates how far a peer's clock is ahead of this region's; 0 if unknown.
func (v View) ClockOffset(name string) time.Duration {
	if p := v.peer(name); p != nil {
		return v.offset(p)
	}
	return 0
}

// ClockLead is how far this region's clock is ahead of the median of all regions' clocks, of two of
// the earlier one. It is 0 while no peer's clock is known.
func (v View) ClockLead() time.Duration {
	clocks := []time.Duration{0}
	for _, p := range v.peers {
		if !p.clock.at.IsZero() {
			clocks = append(clocks, v.offset(p))
		}
	}
	slices.Sort(clocks)
	return -clocks[(len(clocks)-1)/2]
}

// estimateError is by how much the estimate of a peer's clock may be off on a path whose two directions differ.
const estimateError = 50 * time.Millisecond

// WorldClock is the time by which records expire: the median of all regions' clocks, as in ClockLead. Within estimateError of that
// it is this region's own clock. Otherwise a client that writes just after an expiry, by clocks that all agree, could extend the old record.
func (v View) WorldClock() time.Time {
	if lead := v.ClockLead(); lead.Abs() > estimateError {
		return v.clock.Add(-lead)
	}
	return v.clock
}

// EarliestClock is a time that has passed by the clock of every region.
func (v View) EarliestClock() time.Time {
	past := v.clock
	for _, p := range v.peers {
		if p.report.SentAt.Before(past) {
			past = p.report.SentAt
		}
	}
	return past
}
