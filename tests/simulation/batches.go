package simulation

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/pangea-db/pangea/gen/workload"
)

// BatchSchedule returns a schedule in which clients in all regions send atomic batches that compete for a few handles
// (unique names). Faults target the individual steps of a batch's two-phase commit. The faults of ElectionSchedule
// occur in between.
func BatchSchedule(seed uint64) []Step {
	g := newElectionGenerator(seed, 11, 2, 3, 3, 3, 3, 3, 4, 5)
	g.changesTopology, g.batchGroup = g.chanceInTen(3), "b"
	for _, name := range g.voters() {
		g.addStep("configure %s %s", name, strings.Join(g.topologyArgs, " "))
		g.pauseRandomly(10, 500)
	}
	g.now += 3 * time.Second
	g.addStep("copy %s", g.victimRegion)
	for range 1 + g.IntN(3) {
		g.nextID++
		g.batchGroup, g.usersWithAccounts = workload.RecordGroupKey(fmt.Sprint("b", g.nextID)), nil
		g.addHandleRequests(3)
		g.pauseRandomly(100, 1500)
		switch kind := g.IntN(10); {
		case kind < 7:
			g.addFaultDuringBatch()
		case kind == 7:
			g.partitionVotersInTwo()
		default:
			g.addFaultRepairOrTopologyChange()
			g.addFaultRepairOrTopologyChange()
		}
		g.pauseWithTraffic()
	}
	return g.steps
}

// addBatchRequests schedules up to 2n requests in random regions: atomic batches, and reads, claims and releases of the
// records that those batches write.
func (g *electionScheduleGenerator) addBatchRequests(n int) {
	for range 1 + g.IntN(2*n) {
		at, name := g.pick(g.regions...), g.batchGroup.HandleKey("abcd"[g.IntN(4)])
		g.nextID++
		switch kind := g.IntN(20); {
		case kind < 10:
			g.addStep("ask c%d %s %s", g.nextID, at, g.randomBatch(g.chanceInTen(8)))
		case kind < 15:
			g.addStep("ask c%d %s look %s", g.IntN(3), at, g.batchGroup)
		case kind < 18:
			g.addStep("ask c%d %s read handle %s", g.nextID, at, name)
		default:
			g.addStep("ask c%d %s claim %s u%[1]d", g.nextID, at, name)
			g.pauseRandomly(5, 400)
			g.addStep("ask c%d %s release %s u%[1]d", g.nextID, at, name)
		}
		g.pauseRandomly(5, 60, 400)
	}
}

// randomBatch returns a random atomic batch in schedule syntax. If withHandles is true, it claims or releases handles.
func (g *electionScheduleGenerator) randomBatch(withHandles bool) string {
	words := []string{"batch", string(g.batchGroup), fmt.Sprint("r", g.nextID)}
	closes, opens := "", g.pick(workload.BatchUserNames()...)
	if withHandles && len(g.usersWithAccounts) > 0 && g.chanceInTen(6) {
		closes, g.usersWithAccounts = g.usersWithAccounts[0], g.usersWithAccounts[1:]
		words = append(words, "closes="+closes)
	}
	if withHandles && opens != closes && (closes == "" || g.chanceInTen(3)) {
		words, g.usersWithAccounts = append(words, "opens="+opens), append(g.usersWithAccounts, opens)
	}
	for _, option := range []string{"edits", "doomed", fmt.Sprintf("patience=%dms", 1+g.IntN(600))} {
		if g.IntN(7) == 0 {
			words = append(words, option)
		}
	}
	return strings.Join(words, " ")
}

// addFaultDuringBatch injects a fault into the coordinator of a batch, or into the owner of one of its handles, at a
// chosen step of the two-phase commit. Other clients compete for the handles meanwhile.
func (g *electionScheduleGenerator) addFaultDuringBatch() {
	g.nextID++
	deed := g.randomBatch(true)
	user := g.pick(workload.BatchUserNames()...)
	if _, option, has := strings.Cut(deed, "s="); has {
		user = strings.Fields(option)[0]
	}
	owner := parseTopologyArgs(g.topologyArgs).Handles.Owner(g.batchGroup.HandleKey(user[g.IntN(len(user))]))
	at := g.pick(g.regions...)
	if slices.Contains(g.regions, g.victimRegion) && g.chanceInTen(6) {
		at = g.victimRegion
	}
	when := g.pick(owner+" reserves", owner+" reserves", at+" committed of "+owner, at+" commits of "+at, at+" gives", at+" gives", at+" gives", at+" yields")
	if strings.HasSuffix(when, "yields") {
		deed, _, _ = strings.Cut(deed, " patience=")
		deed += " doomed"
	}
	if g.chanceInTen(3) {
		g.addStep("copy %s", g.victimRegion)
	}
	g.addStep("when %s %s", when, g.severeFaultCommand(g.pick(at, at, owner)))
	g.addStep("ask c%d %s %s", g.nextID, at, deed)
	g.contendForHandles(user)
	g.repairOrRemoveVictim()
}

// contendForHandles schedules competing requests for the handles (unique names) of user, both at once and after a
// delay.
func (g *electionScheduleGenerator) contendForHandles(user string) {
	for _, longest := range []int{300, 3000, 20000} {
		g.pauseRandomly(longest)
		g.nextID++
		at, name := g.pick(g.regions...), g.batchGroup.HandleKey(user[g.IntN(len(user))])
		batch := fmt.Sprintf("batch %s r%d ", g.batchGroup, g.nextID)
		g.addStep("ask c%d %s %s", g.nextID, at, g.pick(batch+"opens="+user, batch+"opens="+user, batch+"closes="+user, "read handle "+name))
		g.addHandleRequests(1)
	}
}

// severeFaultCommand returns a command that injects a fault into the given region. The fault may be a disk loss only if
// that region is the schedule's designated victim.
func (g *electionScheduleGenerator) severeFaultCommand(at string) string {
	if at == g.victimRegion && len(g.regions) > 1 && g.chanceInTen(5) {
		return g.pick("destroy "+at, "destroy "+at, "restore "+at+" "+g.pick("database", "dump", "machine"))
	}
	return g.pick("kill "+at, "kill "+at, "partition "+at, "partition "+at, fmt.Sprintf("stall %s %ds", at, 1+g.IntN(20)), g.randomFaultCommand(at), g.randomFaultCommand(at))
}

// repairOrRemoveVictim usually repairs all faults. Otherwise the victim is lost permanently, and the other regions get a
// topology.yaml without it.
func (g *electionScheduleGenerator) repairOrRemoveVictim() {
	if len(g.regions) < 3 || g.changesTopology || !slices.Contains(g.regions, g.victimRegion) || g.chanceInTen(7) {
		g.addStep("heal")
		g.repairRandomVoters(9)
		return
	}
	g.regions = g.removeFromTopology(slices.Clone(g.regions), g.victimRegion)
	g.repairRandomVoters(10)
	how := g.pick("kill", "destroy", "partition")
	if how == "partition" || g.chanceInTen(5) {
		g.topologyArgs[4] = fmt.Sprint(g.nextID) // raising the topology's generation number force-removes the omitted region
	}
	g.addStep("heal")
	g.addStep("%s %s", how, g.victimRegion)
	for _, name := range g.voters() {
		g.pauseRandomly(10, 300, 3000)
		g.deployTopology(name, "configure", true)
		g.addHandleRequests(1)
	}
}
