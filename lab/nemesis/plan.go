package nemesis

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/pangea-db/pangea/chaos/script"
	"github.com/pangea-db/pangea/gen/audit"
	"github.com/pangea-db/pangea/region"
)

// faultPlan is the load and the faults of one run. Its text form is a scenario of package chaos/script.
type faultPlan struct {
	title string
	load  loadConfig
	steps []planStep
}

// planStep is a chaos command and the time at which it runs.
type planStep struct {
	at      time.Duration
	command string
}

func (s planStep) String() string { return fmt.Sprintf("at %6.2fs  %s", s.at.Seconds(), s.command) }

func (p faultPlan) String() string {
	var b strings.Builder
	fmt.Fprintf(&b, "# %s\nload %s\n", p.title, p.load)
	for _, s := range p.steps {
		fmt.Fprintln(&b, s)
	}
	return b.String()
}

// sort orders the steps by time. At equal times, membership changes come first.
func (p faultPlan) sort() {
	slices.SortStableFunc(p.steps, func(a, b planStep) int {
		first := func(s planStep) int { return strings.Index(s.command+membershipCommandPrefix, membershipCommandPrefix) }
		return cmp.Or(cmp.Compare(a.at, b.at), cmp.Compare(min(first(a), 1), min(first(b), 1)))
	})
}

// countFaults counts the faults that were injected successfully, by kind.
func countFaults(steps []script.Step) map[string]int {
	count := map[string]int{}
	for _, s := range steps {
		if s.Succeeded && !isRepair(strings.Fields(s.Command)) {
			count[faultKind(s.Command)]++
		}
	}
	return count
}

// isRepair reports whether a command repairs a fault or is otherwise harmless.
func isRepair(words []string) bool {
	switch words[0] {
	case "heal", "start", "resume", "save", "await":
		return true
	case "skew":
		return words[len(words)-1] == "0s"
	}
	return words[0] == "swap" && len(words) == 2
}

// faultKind returns the category under which command is counted, such as "partition", "kill postgres" or "world add".
func faultKind(command string) string {
	words := strings.Fields(command)
	if strings.HasPrefix(command, membershipCommandPrefix) {
		return membershipCommandPrefix + words[1]
	}
	if len(words) > 1 && (words[0] == "kill" || words[0] == "pause") {
		if part, _, is := strings.Cut(words[1], "-"); is || part == region.Witness {
			return words[0] + " " + part
		}
		return words[0] + " region"
	}
	return words[0]
}

// regionsLosingDisks returns the regions whose disks the plan destroys or restores.
func (p faultPlan) regionsLosingDisks() map[string]bool {
	regions := map[string]bool{}
	for _, s := range p.steps {
		words := strings.Fields(strings.TrimPrefix(s.command, membershipCommandPrefix))
		if slices.Contains([]string{"destroy", "restore", "replace", "recover"}, words[0]) {
			words = slices.DeleteFunc(words[1:], func(word string) bool { return strings.HasPrefix(word, "-") })
			regions[words[0]] = true
		}
	}
	return regions
}

// hasCommand reports whether any step begins with verb.
func (p faultPlan) hasCommand(verb string) bool {
	return slices.ContainsFunc(p.steps, func(s planStep) bool { return strings.HasPrefix(s.command, verb+" ") })
}

// restoreMayGoUndetected reports whether a region may be restored from a whole-machine backup without noticing. Only
// peers can reveal such a rollback, so it goes unnoticed if they all stay unreachable for too long.
func (p faultPlan) restoreMayGoUndetected(regions []string) bool {
	return slices.ContainsFunc(p.steps, func(restore planStep) bool {
		words := strings.Fields(restore.command)
		return words[len(words)-1] == "-machine" && !slices.ContainsFunc(regions, func(peer string) bool {
			return peer != words[1] && !slices.ContainsFunc(p.steps, func(s planStep) bool {
				after := s.at - restore.at
				return after > 4*time.Second && after < 15*time.Second && isRepair(strings.Fields(s.command)) &&
					(strings.Contains(s.command, peer) || s.command == "heal "+words[1])
			})
		})
	})
}

// maxExpirySkew returns how far the plan's faults may shift the time at which a record expires.
//
//   - Clock skew is tripled, because an expiry involves up to three clocks.
//   - With a membership change there is no limit, because peers may miss a removed region's TTL extensions.
//   - With an older build there is no limit, because its expiry rules differ.
func (p faultPlan) maxExpirySkew() (skew time.Duration) {
	for _, s := range p.steps {
		words := strings.Fields(s.command)
		by, _ := time.ParseDuration(words[len(words)-1]) // 0 if the last word is not a duration
		switch {
		case strings.HasPrefix(s.command, membershipCommandPrefix), words[0] == "swap":
			return audit.UnboundedClockSkew
		case words[0] == "skew":
			skew = max(skew, 3*by.Abs())
		case words[0] == "latency":
			skew = max(skew, by)
		}
	}
	return skew
}
