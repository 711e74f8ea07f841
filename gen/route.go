package gen

import "math/rand/v2"

// targetPicker assigns each operation to a session and a target, as a pure function of the configuration and the
// operation's index. It is not safe for concurrent use.
type targetPicker struct {
	targetCount, sessionCount uint64
	otherTargetProbability    float64
	seed                      uint64
	source                    *rand.PCG // seeded anew for each operation
	rand                      *rand.Rand
}

func newTargetPicker(cfg Config) *targetPicker {
	r := &targetPicker{
		targetCount: uint64(len(cfg.Targets)), sessionCount: uint64(len(cfg.Targets) * cfg.SessionsPerTarget),
		otherTargetProbability: cfg.OtherTargetProbability, seed: cfg.Workload.Seed, source: rand.NewPCG(0, 0),
	}
	r.rand = rand.New(r.source)
	return r
}

// pick returns the index of the client session that sends operation i, and the index of the target that receives it.
// Each session has a usual target; a random other one is chosen with Config.OtherTargetProbability.
func (r *targetPicker) pick(i uint64) (session, target int) {
	home := i % r.targetCount
	session, target = int(i%r.sessionCount), int(home)
	if r.otherTargetProbability == 0 {
		return session, target
	}
	r.source.Seed(^r.seed, i) // invert the seed to be independent of the workload's random numbers
	for range 4 {
		r.rand.Uint64() // discard PCG's first outputs, which are similar for similar seeds
	}
	if r.rand.Float64() < r.otherTargetProbability {
		target = int((home + 1 + r.rand.Uint64N(r.targetCount-1)) % r.targetCount)
	}
	return session, target
}
