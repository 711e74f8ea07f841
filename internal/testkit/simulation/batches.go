package simulation

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/pangea-db/pangea/gen/workload"
)

// Batches returns a schedule in which clients in all regions send atomic batches that compete for a few handles. Faults
// target the individual steps of a batch, and the faults of Votes occur in between.
func Batches(seed uint64) []Step {
	g := newVoting(seed, 11, 2, 3, 3, 3, 3, 3, 4, 5)
	g.changes, g.circle = g.maybe(3), "b"
	for _, name := range g.parties() {
		g.add("configure %s %s", name, strings.Join(g.file, " "))
		g.pause(10, 500)
	}
	g.now += 3 * time.Second
	g.add("copy %s", g.victim)
	for range 1 + g.IntN(3) {
		g.next++
		g.circle, g.users = workload.Circle(fmt.Sprint("b", g.next)), nil
		g.claim(3)
		g.pause(100, 1500)
		switch kind := g.IntN(10); {
		case kind < 7:
			g.ambush()
		case kind == 7:
			g.divide()
		default:
			g.act()
			g.act()
		}
		g.wait()
	}
	return g.steps
}

// batchRequests adds up to 2n requests for the records of the current batch group, in random regions.
func (g *voting) enrol(n int) {
	for range 1 + g.IntN(2*n) {
		at, name := g.one(g.regions...), g.circle.Name("abcd"[g.IntN(4)])
		g.next++
		switch kind := g.IntN(20); {
		case kind < 10:
			g.add("ask c%d %s %s", g.next, at, g.deed(g.maybe(8)))
		case kind < 15:
			g.add("ask c%d %s look %s", g.IntN(3), at, g.circle)
		case kind < 18:
			g.add("ask c%d %s read handle %s", g.next, at, name)
		default:
			g.add("ask c%d %s claim %s u%[1]d", g.next, at, name)
			g.pause(5, 400)
			g.add("ask c%d %s release %s u%[1]d", g.next, at, name)
		}
		g.pause(5, 60, 400)
	}
}

// randomBatch returns the schedule text of a batch. If names is true, the batch opens or closes an account, and so
// claims or releases handles.
func (g *voting) deed(names bool) string {
	words := []string{"batch", string(g.circle), fmt.Sprint("r", g.next)}
	closes, opens := "", g.one(workload.Users()...)
	if names && len(g.users) > 0 && g.maybe(6) {
		closes, g.users = g.users[0], g.users[1:]
		words = append(words, "closes="+closes)
	}
	if names && opens != closes && (closes == "" || g.maybe(3)) {
		words, g.users = append(words, "opens="+opens), append(g.users, opens)
	}
	for _, option := range []string{"edits", "doomed", fmt.Sprintf("patience=%dms", 1+g.IntN(600))} {
		if g.IntN(7) == 0 {
			words = append(words, option)
		}
	}
	return strings.Join(words, " ")
}

// faultDuringBatch injects a fault into the coordinator of a batch, or into the owner of one of its handles, at a
// chosen step of the two-phase commit. Other clients compete for the handles meanwhile.
func (g *voting) ambush() {
	g.next++
	deed := g.deed(true)
	user := g.one(workload.Users()...)
	if _, option, has := strings.Cut(deed, "s="); has {
		user = strings.Fields(option)[0]
	}
	owner := topologyOf(g.file).Handles.Owner(g.circle.Name(user[g.IntN(len(user))]))
	at := g.one(g.regions...)
	if slices.Contains(g.regions, g.victim) && g.maybe(6) {
		at = g.victim
	}
	when := g.one(owner+" reserves", owner+" reserves", at+" committed of "+owner, at+" commits of "+at, at+" gives", at+" gives", at+" gives", at+" yields")
	if strings.HasSuffix(when, "yields") {
		deed, _, _ = strings.Cut(deed, " patience=")
		deed += " doomed"
	}
	if g.maybe(3) {
		g.add("copy %s", g.victim)
	}
	g.add("when %s %s", when, g.blow(g.one(at, at, owner)))
	g.add("ask c%d %s %s", g.next, at, deed)
	g.contend(user)
	g.resolve()
}

// contend adds competing requests for the handles of user, both immediately and after the handles have been reserved
// for a long time.
func (g *voting) contend(user string) {
	for _, longest := range []int{300, 3000, 20000} {
		g.pause(longest)
		g.next++
		at, name := g.one(g.regions...), g.circle.Name(user[g.IntN(len(user))])
		batch := fmt.Sprintf("batch %s r%d ", g.circle, g.next)
		g.add("ask c%d %s %s", g.next, at, g.one(batch+"opens="+user, batch+"opens="+user, batch+"closes="+user, "read handle "+name))
		g.claim(1)
	}
}

// severeFault returns a command that injects a fault into region at. Only the victim may lose its disks.
func (g *voting) blow(at string) string {
	if at == g.victim && len(g.regions) > 1 && g.maybe(5) {
		return g.one("destroy "+at, "destroy "+at, "restore "+at+" "+g.one("database", "dump", "machine"))
	}
	return g.one("kill "+at, "kill "+at, "partition "+at, "partition "+at, fmt.Sprintf("stall %s %ds", at, 1+g.IntN(20)), g.fault(at), g.fault(at))
}

// repairOrRemove usually repairs all faults. Otherwise the victim is lost permanently, and the other regions get a
// topology.yaml without it.
func (g *voting) resolve() {
	if len(g.regions) < 3 || g.changes || !slices.Contains(g.regions, g.victim) || g.maybe(7) {
		g.add("heal")
		g.revive(9)
		return
	}
	g.regions = g.without(slices.Clone(g.regions), g.victim)
	g.revive(10)
	how := g.one("kill", "destroy", "partition")
	if how == "partition" || g.maybe(5) {
		g.file[4] = fmt.Sprint(g.next) // a higher generation force-removes the victim
	}
	g.add("heal")
	g.add("%s %s", how, g.victim)
	for _, name := range g.parties() {
		g.pause(10, 300, 3000)
		g.hand(name, "configure", true)
		g.claim(1)
	}
}
