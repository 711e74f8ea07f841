package lag

import (
	"math"
	"slices"

	"github.com/pangea-db/pangea/lab/load"
)

// trialsAtRisingRates holds the trials of one pass through all write rates, from the lowest to the highest.
type trialsAtRisingRates []*load.Trial

// maxLagGrowthFactor is the factor by which the median visibility lag may exceed its value at the lowest write rate. Beyond
// that, the link counts as falling behind.
const maxLagGrowthFactor = 2

// maxRateBeforeLag returns the highest rate achieved before the lag of link first grew, and whether the lag grew at all. The rate
// is 0 if the lag grew at the first step.
func (r trialsAtRisingRates) maxRateBeforeLag(link string) (rate float64, grew bool) {
	for _, step := range r {
		if r.lagGrew(step, link) {
			return rate, true
		}
		rate = max(rate, step.AchievedRate)
	}
	return rate, false
}

// lagGrew reports whether the link's replication lag grew during the given trial. A rise must be large as well as
// statistically significant, because among many trials some appear significant by chance.
func (r trialsAtRisingRates) lagGrew(step *load.Trial, link string) bool {
	base, ok := findLink(r[0], link)
	l, known := findLink(step, link)
	if !ok || !known || l.VisibilityLag.Count == 0 {
		return true // without data, assume that the lag grew
	}
	return !step.DrainedInTime() ||
		!l.Lag.Regression.Flat() && l.Lag.Regression.TotalIncrease() > max(base.Lag.Summary.Median, l.OneWayDelay.Seconds()) ||
		l.VisibilityLag.P50 > maxLagGrowthFactor*max(base.VisibilityLag.P50, l.OneWayDelay)
}

func findLink(step *load.Trial, link string) (load.LinkStats, bool) {
	i := slices.IndexFunc(step.Links, func(l load.LinkStats) bool { return l.Name == link })
	if i < 0 {
		return load.LinkStats{}, false
	}
	return step.Links[i], true
}

// maxRateSustainedByAllLinks returns the highest write rate that all links sustained in all rounds without growing lag.
// It also reports whether lag grew at any rate.
func maxRateSustainedByAllLinks(rounds []trialsAtRisingRates) (rate float64, lagGrew bool) {
	rate = math.Inf(1)
	for _, steps := range rounds {
		for _, l := range steps[0].Links {
			knee, grew := steps.maxRateBeforeLag(l.Name)
			if grew && !lagGrew {
				rate, lagGrew = knee, true
			}
			if grew == lagGrew {
				rate = min(rate, knee)
			}
		}
	}
	return rate, lagGrew
}
