package node

import "time"

// maxGrowthSamples is the number of measurements from which a growth rate is computed. They span five minutes.
const maxGrowthSamples = 30

// growthWindow is a sliding window of size measurements.
type growthWindow struct {
	times []time.Time
	sizes []int64
}

// recordAndGetRate records a size, and returns the growth per second over the window, or 0 for the first sample.
func (g *growthWindow) recordAndGetRate(at time.Time, size int64) float64 {
	g.times, g.sizes = append(g.times, at), append(g.sizes, size)
	if len(g.times) > maxGrowthSamples {
		g.times, g.sizes = g.times[1:], g.sizes[1:]
	}
	span := at.Sub(g.times[0]).Seconds()
	if span <= 0 {
		return 0
	}
	return float64(size-g.sizes[0]) / span
}

// secondsUntilFull returns how long the free space lasts at rate per second, or -1 if rate is not positive.
func secondsUntilFull(free int64, rate float64) float64 {
	if rate <= 0 {
		return -1
	}
	return float64(max(0, free)) / rate
}

// backlogGrowth estimates how fast the log bytes retained for a lagging peer grow. It ignores decreases, because the
// size can also fall without the peer catching up, for example when old entries are deleted.
type backlogGrowth struct {
	window        growthWindow
	totalIncrease int64
	lastSize      int64
}

// recordAndGetRate records the current size of the backlog, and returns its growth in bytes per second.
func (b *backlogGrowth) recordAndGetRate(at time.Time, backlogBytes int64) float64 {
	b.totalIncrease += max(0, backlogBytes-b.lastSize)
	b.lastSize = backlogBytes
	return b.window.recordAndGetRate(at, b.totalIncrease)
}
