package gen

import "math/rand/v2"

// targetPicker assigns each operation to a session and a target, as a pure function of the configuration and the
// operation's index. It is not safe for concurrent use.
type targetPicker struct {
	targets, sessions uint64
	hop               float64
	seed              uint64
	source            *rand.PCG // seeded anew for each operation
	rand              *rand.Rand
}

func newTargetPicker(cfg Config) *targetPicker {
	r := &targetPicker{
		targets: uint64(len(cfg.Targets)), sessions: uint64(len(cfg.Targets) * cfg.Sessions),
		hop: cfg.HopProbability, seed: cfg.Workload.Seed, source: rand.NewPCG(0, 0),
	}
	r.rand = rand.New(r.source)
	return r
}

// pick returns the index of the client session that sends operation i, and the index of the target that receives it.
// Each session has a usual target; a random other one is chosen with Config.OtherTargetProbability.
func (r *targetPicker) pick(i uint64) (session, place int) {
	home := i % r.targets
	session, place = int(i%r.sessions), int(home)
	if r.hop == 0 {
		return session, place
	}
	r.source.Seed(^r.seed, i) // invert the seed to be independent of the workload's random numbers
	for range 4 {
		r.rand.Uint64() // discard PCG's first outputs, which are similar for similar seeds
	}
	if r.rand.Float64() < r.hop {
		place = int((home + 1 + r.rand.Uint64N(r.targets-1)) % r.targets)
	}
	return session, place
}
