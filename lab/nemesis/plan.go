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

// plan is what happens to one world. As text it is a scenario of package chaos/script.
type plan struct {
	title string
	load  load
	steps []step
}

// step is a command of chaos and its time.
type step struct {
	at      time.Duration
	command string
}

func (s step) String() string { return fmt.Sprintf("at %6.2fs  %s", s.at.Seconds(), s.command) }

func (p plan) String() string {
	var b strings.Builder
	fmt.Fprintf(&b, "# %s\nload %s\n", p.title, p.load)
	for _, s := range p.steps {
		fmt.Fprintln(&b, s)
	}
	return b.String()
}

// sort orders the steps by their times, and at one time those of the world first.
func (p plan) sort() {
	slices.SortStableFunc(p.steps, func(a, b step) int {
		first := func(s step) int { return strings.Index(s.command+ofWorld, ofWorld) }
		return cmp.Or(cmp.Compare(a.at, b.at), cmp.Compare(min(first(a), 1), min(first(b), 1)))
	})
}

// faults counts the steps that have broken something, by their verbs.
func faults(steps []script.Step) map[string]int {
	count := map[string]int{}
	for _, s := range steps {
		if s.Done && !mends(strings.Fields(s.Command)) {
			count[kind(s.Command)]++
		}
	}
	return count
}

// mends reports whether a command breaks nothing.
func mends(words []string) bool {
	switch words[0] {
	case "heal", "start", "resume", "save", "await":
		return true
	case "skew":
		return words[len(words)-1] == "0s"
	}
	return words[0] == "swap" && len(words) == 2
}

// kind is the first word of a command, and for a part of the world which one.
func kind(command string) string {
	words := strings.Fields(command)
	if strings.HasPrefix(command, ofWorld) {
		return ofWorld + words[1]
	}
	if len(words) > 1 && (words[0] == "kill" || words[0] == "pause") {
		if part, _, is := strings.Cut(words[1], "-"); is || part == region.Witness {
			return words[0] + " " + part
		}
		return words[0] + " region"
	}
	return words[0]
}

// lost are the regions that lose what is on their disks.
func (p plan) lost() map[string]bool {
	regions := map[string]bool{}
	for _, s := range p.steps {
		words := strings.Fields(strings.TrimPrefix(s.command, ofWorld))
		if slices.Contains([]string{"destroy", "restore", "replace", "recover"}, words[0]) {
			words = slices.DeleteFunc(words[1:], func(word string) bool { return strings.HasPrefix(word, "-") })
			regions[words[0]] = true
		}
	}
	return regions
}

// has reports whether a step begins with a verb.
func (p plan) has(verb string) bool {
	return slices.ContainsFunc(p.steps, func(s step) bool { return strings.HasPrefix(s.command, verb+" ") })
}

// mayHideRestore reports whether a machine is restored, and may then serve without reaching a peer that would reveal the restore.
// That takes a fault of each peer, or of its link, which is mended only after the region has stopped waiting.
func (p plan) mayHideRestore(regions []string) bool {
	return slices.ContainsFunc(p.steps, func(restore step) bool {
		words := strings.Fields(restore.command)
		return words[len(words)-1] == "-machine" && !slices.ContainsFunc(regions, func(peer string) bool {
			return peer != words[1] && !slices.ContainsFunc(p.steps, func(s step) bool {
				after := s.at - restore.at
				return after > 4*time.Second && after < 15*time.Second && mends(strings.Fields(s.command)) &&
					(strings.Contains(s.command, peer) || s.command == "heal "+words[1])
			})
		})
	})
}

// skew is by how much the plan may falsify the time at which a record ends. A region may be wrong about its own clock, and about
// two that it has compared. One that is not part of the world is not waited for, so its extension may be late by any time.
// An older build has other rules of expiry.
func (p plan) skew() (most time.Duration) {
	for _, s := range p.steps {
		words := strings.Fields(s.command)
		by, _ := time.ParseDuration(words[len(words)-1]) // 0 if it is no time
		switch {
		case strings.HasPrefix(s.command, ofWorld), words[0] == "swap":
			return audit.AnySkew
		case words[0] == "skew":
			most = max(most, 3*by.Abs())
		case words[0] == "latency":
			most = max(most, by)
		}
	}
	return most
}
