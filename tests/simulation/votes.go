package simulation

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/pangea-db/pangea/gen/workload"
	"github.com/pangea-db/pangea/region"
)

// electionScheduleGenerator builds schedules that stress the election of the leaders for handles (unique names), while clients
// claim and read handles in all regions.
type electionScheduleGenerator struct {
	scheduleGenerator
	allRegions           []string                // all region names that the schedule may use
	handleNameGeneration int                     // a number in the handle names; changed often to keep each handle's history short
	claimantByHandle     map[string]string       // the likely holder of each handle
	changesTopology      bool                    // whether the schedule changes topology.yaml
	batchGroup           workload.RecordGroupKey // if not empty, clients send atomic batches to this group of records instead of single handle claims
	usersWithAccounts    []string                // the users for whom a batch of the current batchGroup may have opened an account
}

// newElectionGenerator returns a generator whose number of regions is picked at random from regionCounts. It may add a
// witness (a voter without data), most often if there are two regions.
func newElectionGenerator(seed, randomStream uint64, regionCounts ...int) *electionScheduleGenerator {
	g := &electionScheduleGenerator{scheduleGenerator: scheduleGenerator{Rand: rand.New(rand.NewPCG(seed, randomStream))}, claimantByHandle: map[string]string{}, allRegions: []string{"us", "eu", "ap", "sa", "za", "fr"}}
	g.Shuffle(len(g.allRegions), func(i, j int) { g.allRegions[i], g.allRegions[j] = g.allRegions[j], g.allRegions[i] })
	n := regionCounts[g.IntN(len(regionCounts))]
	g.regions = slices.Clone(g.allRegions[:n])
	g.victimRegion = g.regions[0]
	names := strings.Join(g.regions, ",")
	g.topologyArgs = []string{names, names, fmt.Sprint(1 + g.IntN(6)), g.pick("24h", "24h", "24h", "24h", "12s"), "0"}
	if n == 2 && g.chanceInTen(9) || g.chanceInTen(1) {
		g.topologyArgs = append(g.topologyArgs, region.Witness)
	}
	return g
}

// ElectionSchedule returns a schedule that stresses elections. Any region may have a fault at any time, the victim may lose its
// disks, and the witness's vote may be lost or rolled back.
func ElectionSchedule(seed uint64) []Step {
	g := newElectionGenerator(seed, 7, 1, 2, 2, 2, 2, 3, 3, 3, 4, 5)
	g.changesTopology = g.chanceInTen(6)
	for _, name := range g.voters() {
		g.addStep("configure %s %s", name, strings.Join(g.topologyArgs, " "))
		g.pauseRandomly(10, 2000)
	}
	g.addHandleRequests(2)
	g.pauseRandomly(3000)
	g.addStep("copy %s", g.victimRegion)
	if g.hasWitness() {
		g.addStep("copy %s", region.Witness)
	}
	for range 3 + g.IntN(14) {
		g.addFaultRepairOrTopologyChange()
		g.pauseWithTraffic()
	}
	return g.steps
}

func (g *electionScheduleGenerator) hasWitness() bool { return len(g.topologyArgs) > 5 }

// voters returns the regions, and the witness if there is one.
func (g *electionScheduleGenerator) voters() []string {
	if g.hasWitness() {
		return append(slices.Clone(g.regions), region.Witness)
	}
	return slices.Clone(g.regions)
}

// pauseWithTraffic advances the time while clients keep sending requests.
func (g *electionScheduleGenerator) pauseWithTraffic() {
	for range 1 + g.IntN(3) {
		g.pauseRandomly(20, 100, 400, 1500, 2500, 4000)
		g.addHandleRequests(2)
	}
	if g.chanceInTen(1) {
		g.pauseRandomly(35000)
		g.addHandleRequests(2)
	}
}

// addHandleRequests adds up to n claims, releases and reads of handles in random regions.
func (g *electionScheduleGenerator) addHandleRequests(n int) {
	if g.batchGroup != "" {
		g.addBatchRequests(n)
		return
	}
	if g.nextID%17 == 0 {
		g.handleNameGeneration++
	}
	for range 1 + g.IntN(n) {
		g.nextID++
		handle := fmt.Sprint("k", g.handleNameGeneration, "-", g.IntN(5))
		at := g.pick(g.regions...)
		switch kind := g.IntN(10); {
		case kind < 3 && g.claimantByHandle[handle] != "":
			g.addStep("ask c%d %s release %s %s", g.nextID, at, handle, g.claimantByHandle[handle])
			g.claimantByHandle[handle] = ""
		case kind < 7:
			who := fmt.Sprint("u", g.nextID)
			g.claimantByHandle[handle] = cmp.Or(g.claimantByHandle[handle], who)
			g.addStep("ask c%d %s claim %s %s", g.nextID, at, handle, who)
		default:
			g.addStep("ask c%d %s read handle %s", g.nextID, at, handle)
		}
		g.pauseRandomly(5, 60)
	}
}

// addFaultRepairOrTopologyChange adds a fault, a repair, or a change of topology.yaml.
func (g *electionScheduleGenerator) addFaultRepairOrTopologyChange() {
	at := g.pick(g.voters()...)
	switch kind := g.IntN(20); {
	case kind < 7:
		g.addStep("%s", g.randomFaultCommand(at))
	case kind < 11:
		g.addStep("heal")
		g.repairRandomVoters(8)
	case kind == 11:
		g.addStep("start %s", at)
	case kind == 12:
		g.addStep("skew %s %s", at, g.pick("1h", "-1h", "3s", "0s"))
	case kind == 13:
		g.restartAfterCommand(at, "kill "+at)
	case kind == 14 && g.hasWitness():
		g.restartAfterCommand(region.Witness, g.pick("destroy witness", "restore witness machine", "copy witness"))
	case kind == 15 && slices.Contains(g.regions, g.victimRegion) && len(g.regions) > 1:
		g.restartAfterCommand(g.victimRegion, g.pick("destroy "+g.victimRegion, "destroy "+g.victimRegion, "restore "+g.victimRegion+" database", "restore "+g.victimRegion+" dump", "copy "+g.victimRegion))
	case kind > 16 && g.changesTopology:
		g.changeTopology()
	default:
		g.addStep("when %s %s %s", g.pick(g.regions...), g.pick("votes", "votes", "reports", "commits", "committed"), g.randomFaultCommand(at))
	}
}

// restartAfterCommand schedules the given command, such as "kill us", and starts the named machine again after a pause.
func (g *electionScheduleGenerator) restartAfterCommand(name, command string) {
	g.addStep("%s", command)
	g.pauseRandomly(30, 2000, 6000)
	g.addStep("start %s", name)
}

// repairRandomVoters restarts each voter and repairs its database with a probability of n/10.
func (g *electionScheduleGenerator) repairRandomVoters(n int) {
	for _, name := range g.voters() {
		if !g.chanceInTen(n) {
			continue
		}
		g.addStep("start %s", name)
		if name != region.Witness {
			g.addStep("start postgres-%s", name)
			g.addStep("empty %s", name)
		}
	}
}

// randomFaultCommand returns a command that injects a random fault into the given region or witness.
func (g *electionScheduleGenerator) randomFaultCommand(at string) string {
	other, how := g.pick(g.voters()...), g.pick("", "", string(blackhole))
	kind := g.IntN(9)
	switch {
	case kind < 2 || other == at:
		return "partition " + at + " " + how
	case kind < 4:
		return "partition " + at + " " + other + " " + how
	case kind == 4:
		return "partition " + at + ">" + other
	case kind == 5 || at == region.Witness:
		return "kill " + at
	case kind == 6:
		return fmt.Sprintf("latency %s %s %dms", at, other, 100+g.IntN(3000))
	}
	return g.pick(fmt.Sprintf("stall %s %dms", at, 100+g.IntN(6000)), "kill postgres-"+at, "fill "+at, "sever "+at, fmt.Sprintf("stall stream-%s %ds", at, 1+g.IntN(9)))
}
