package simulation

import (
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"time"
)

// MutateSchedule returns a random variation of a schedule, because schedules similar to a past failure tend to find new
// failures. It permutes the regions, omits or shifts steps, and inserts random steps.
func MutateSchedule(seed uint64, from []Step) []Step {
	random := rand.New(rand.NewPCG(seed, 2))
	similarity := 1 + random.IntN(5) // a higher value means fewer mutations
	names := strings.Split(from[0].Words[2], ",")
	swap := regionPermutation(random, names)
	extra := MixedFaultSchedule(seed)
	extra = extra[len(names)+1:]
	var steps []Step
	var now, last time.Duration
	for at, s := range from {
		now += time.Duration(float64(s.At-last) * []float64{0.3, 0.7, 1.5, 4, 1}[min(4, random.IntN(8*similarity))])
		last = s.At
		startsRegion := at < len(names) && s.Words[0] == "configure" // keep the steps that start the regions, because the first election needs them all
		if s.At > 0 && !startsRegion && random.IntN(12*similarity) == 0 {
			continue
		}
		words := slices.Clone(s.Words)
		for i := range words[1:] {
			words[i+1] = swap(words[i+1])
		}
		if words[0] == "must" { // a mutation may make a required request fail, so make it an ordinary request
			words = append([]string{"ask", "must"}, words[1:]...)
		}
		if i := slices.Index(words, "promote"); i >= 0 { // together with other faults, a promotion may freeze stock
			words[i] = "failover"
		}
		steps = append(steps, Step{now, words})
		if s.At > 0 && random.IntN(6*similarity) == 0 {
			other := extra[random.IntN(len(extra))]
			if !slices.Contains([]string{"configure", "change", "copy", "restore", "destroy"}, other.Words[0]) { // skip the commands that are valid only for the other schedule's topology and disks
				steps = append(steps, Step{now, other.Words})
			}
		}
	}
	return steps
}

// regionPermutation returns a function that permutes the region names in an argument. It matches whole words, so a
// region "fr" does not affect "freeze".
func regionPermutation(random *rand.Rand, names []string) func(string) string {
	others := slices.Clone(names)
	random.Shuffle(len(others), func(i, j int) { others[i], others[j] = others[j], others[i] })
	name := regexp.MustCompile(`\b(` + strings.Join(names, "|") + `)\b`)
	return func(argument string) string {
		return name.ReplaceAllStringFunc(argument, func(found string) string { return others[slices.Index(names, found)] })
	}
}
