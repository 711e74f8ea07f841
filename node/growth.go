package node

import "time"

// growthSamples is the number of measurements from which a growth rate is computed. They span five minutes.
const growthSamples = 30

// growthWindow is a sliding window of size measurements.
type growth struct {
	at    []time.Time
	sizes []int64
}

// add records a measurement, and returns the growth per second over the window. It returns 0 for the first measurement.
func (g *growth) add(at time.Time, size int64) float64 {
	g.at, g.sizes = append(g.at, at), append(g.sizes, size)
	if len(g.at) > growthSamples {
		g.at, g.sizes = g.at[1:], g.sizes[1:]
	}
	span := at.Sub(g.at[0]).Seconds()
	if span <= 0 {
		return 0
	}
	return float64(size-g.sizes[0]) / span
}

// secondsUntilFull returns how long the free space lasts at rate per second, or -1 if rate is not positive.
func runsOut(room int64, rate float64) float64 {
	if rate <= 0 {
		return -1
	}
	return float64(max(0, room)) / rate
}

// backlogGrowth estimates how fast the log bytes retained for a peer grow. It counts only increases, because a decrease
// need not mean that the peer has applied anything.
type backlog struct {
	gained growth
	sum    int64
	last   int64
}

// add adds a measurement and returns the increase per second.
func (b *backlog) add(at time.Time, held int64) float64 {
	b.sum += max(0, held-b.last)
	b.last = held
	return b.gained.add(at, b.sum)
}
