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
	people              int           // the number of persons; 0 disables erasures
	period              time.Duration // the period in which persons are written and erased
	logAge, idempotency time.Duration // the retention of logs and of idempotency keys
}

func (e erasureConfig) String() string {
	if e.people == 0 {
		return ""
	}
	return fmt.Sprintf(" -people %d -over %v -log-age %v -idempotency %v", e.people, e.period, e.logAge, e.idempotency)
}

func (e *erasureConfig) defineFlags(flags *flag.FlagSet) {
	flags.IntVar(&e.people, "people", 0, "")
	flags.DurationVar(&e.period, "over", 0, "")
	flags.DurationVar(&e.logAge, "log-age", 0, "")
	flags.DurationVar(&e.idempotency, "idempotency", 0, "")
}

func (e erasureConfig) check() error {
	if e != (erasureConfig{}) && (e.people < 1 || e.people > people.MaxPeople || min(e.period, e.logAge, e.idempotency) <= 0) {
		return fmt.Errorf("give 1 to %d -people, and times for -over, -log-age and -idempotency", people.MaxPeople)
	}
	return nil
}

// withErasures returns a copy of the plan in which persons are erased during the faults.
func (p plan) withErasures() plan {
	r := rand.New(rand.NewPCG(p.load.seed, 1))
	p.title += " -erase"
	p.load.erasing = erasureConfig{
		people: 12, period: 5 * time.Second,
		logAge: time.Duration(10+r.IntN(11)) * time.Second, idempotency: time.Duration(1+r.IntN(15)) * time.Second,
	}
	if p.load.singleRegion { // retain log entries long enough to recover the writes made since a backup
		p.load.erasing.logAge = 20 * time.Second
	}
	p.steps = slices.Clone(p.steps)
	for i, s := range p.steps {
		p.load.erasing.period = max(p.load.erasing.period, s.at)
		if strings.HasPrefix(s.command, "skew ") { // shorten the skew: an erasure cannot finish until real time has passed the timestamps from a fast clock
			p.steps[i].command = strings.Replace(s.command, " 1h0m0s", " 20s", 1)
		}
	}
	return p
}

// mayGetOldDisks reports whether the plan rolls back region's database or stream, or lets the region rejoin the world
// with old data.
func (p plan) mayGetOldDisks(region string) bool {
	return slices.ContainsFunc(p.steps, func(s step) bool {
		old := strings.HasPrefix(s.command, "restore ") || strings.HasPrefix(s.command, "world remove ") || strings.HasSuffix(s.command, "-mode old")
		return old && slices.Contains(strings.Fields(s.command), region)
	})
}
