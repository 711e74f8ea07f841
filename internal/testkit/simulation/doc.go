// Package simulation plays a world of regions on a clock, a network and disks of its own, thousands of
// schedules in the time that one takes on real ones.
//
//	schedule ─▶ World ─┬─ clients ───HTTP──▶ node.Node, one per region ─▶ database, stream (simulated)
//	                   └─ faults ──▶ links, databases, machines, clocks, topology.yaml
//	history of the clients, state of the regions ─▶ gen/audit
//
// Each region is the real node.Node; a process implements node.Machine for it. All of a world lives in a
// synctest bubble, so an hour of waiting takes no time.
//
// The simulated database answers as region/store does on Postgres. TestStore makes the same calls to both, so it also
// tests region/store.
//
// # Schedules
//
// A schedule has a step a line, in the words of `pangea chaos` where that has them: see verbs. A step may wait
// for an event: "at 2s when eu commits of us stall eu 20s". Generate draws schedules, Vary changes known ones,
// Lives those with deletions and expiries, Away those that check garbage collection while a region is away, Alone worlds of one region,
// Erasing adds people to erase, Selling a shop, and Shrink makes one that fails small enough to be read.
//
// A person changes topology.yaml: regions get it by a restart ("configure") or while they run ("change"). One that it
// lacks leaves first, and the others get the file when it has. With a higher generation it is given up instead.
//
// # Judgement
//
// gen/audit judges what clients were told. Beyond that regions with equal vectors must hold equal rows at any
// moment (I7), no entry may be applied before what its writer had seen (I6), no name may be given to two entries
// that a region knows (I14), no stamp may be ahead of all clocks, and once all faults have ended all regions serve
// everybody again, and forget what was deleted. What docs/guarantees.md does not promise is excused: see excuses.
// A region that has left excuses nothing: the others have all that it had.
//
// The seed decides how long messages take. What happens at one instant happens in any order, so a failure may
// need a few repetitions.
package simulation
