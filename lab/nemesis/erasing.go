package nemesis

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/pangea-db/pangea/lab/people"
)

// erasureConfig configures the part of the load that writes persons and erases two thirds of them.
type erasureConfig struct {
	personCount                        int           // the number of persons; 0 disables erasures
	activePeriod                       time.Duration // the period in which persons are written and erased
	logRetention, idempotencyRetention time.Duration // the retention of logs and of idempotency keys
}

func (e erasureConfig) String() string {
	if e.personCount == 0 {
		return ""
	}
	return fmt.Sprintf(" -people %d -over %v -log-age %v -idempotency %v", e.personCount, e.activePeriod, e.logRetention, e.idempotencyRetention)
}

func (e *erasureConfig) defineFlags(flags *flag.FlagSet) {
	flags.IntVar(&e.personCount, "people", 0, "")
	flags.DurationVar(&e.activePeriod, "over", 0, "")
	flags.DurationVar(&e.logRetention, "log-age", 0, "")
	flags.DurationVar(&e.idempotencyRetention, "idempotency", 0, "")
}

func (e erasureConfig) validate() error {
	if e != (erasureConfig{}) && (e.personCount < 1 || e.personCount > people.MaxPeople || min(e.activePeriod, e.logRetention, e.idempotencyRetention) <= 0) {
		return fmt.Errorf("give 1 to %d -people, and times for -over, -log-age and -idempotency", people.MaxPeople)
	}
	return nil
}

// withErasures returns a copy of the plan in which persons are erased during the faults.
func (p faultPlan) withErasures() faultPlan {
	r := rand.New(rand.NewPCG(p.load.seed, 1))
	p.title += " -erase"
	p.load.erasures = erasureConfig{
		personCount: 12, activePeriod: 5 * time.Second,
		logRetention: time.Duration(10+r.IntN(11)) * time.Second, idempotencyRetention: time.Duration(1+r.IntN(15)) * time.Second,
	}
	if p.load.singleRegion { // retain log entries long enough to recover the writes made since a backup
		p.load.erasures.logRetention = 20 * time.Second
	}
	p.steps = slices.Clone(p.steps)
	for i, s := range p.steps {
		p.load.erasures.activePeriod = max(p.load.erasures.activePeriod, s.at)
		if strings.HasPrefix(s.command, "skew ") { // cap the clock skew at 20 s, because an erasure waits until future timestamps have passed
			p.steps[i].command = strings.Replace(s.command, " 1h0m0s", " 20s", 1)
		}
	}
	return p
}

// mayRollBackDisks reports whether the plan rolls back region's database or stream, or lets the region rejoin the world
// with old data.
func (p faultPlan) mayRollBackDisks(region string) bool {
	return slices.ContainsFunc(p.steps, func(s planStep) bool {
		old := strings.HasPrefix(s.command, "restore ") || strings.HasPrefix(s.command, "world remove ") || strings.HasSuffix(s.command, "-mode old")
		return old && slices.Contains(strings.Fields(s.command), region)
	})
}
