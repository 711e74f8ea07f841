// Package simulation runs a world of regions on a simulated clock, network and disks. It runs thousands of fault
// schedules in the time that one takes on real processes.
//
//	schedule ─▶ World ─┬─ clients ───HTTP──▶ node.Node, one per region ─▶ database, stream (simulated)
//	                   └─ faults ──▶ links, databases, machines, clocks, topology.yaml
//	history of the clients, state of the regions ─▶ gen/audit
//
// Each region is a real node.Node, for which the type process implements node.Machine. A world runs in a synctest
// bubble, so waiting takes no real time.
//
// The simulated database behaves like region/store on Postgres. TestStore makes the same calls to both and compares the
// results, so it also tests region/store.
//
// # Schedules
//
// A schedule has one step per line, mostly in the syntax of `pangea chaos`; see commands. A step may wait for an event,
// as in "at 2s when eu commits of us stall eu 20s". MixedFaultSchedule, ElectionSchedule and similar functions derive
// schedules from a seed. MutateSchedule varies a known schedule, WithErasures and WithStockSales add steps to one, and
// Shrink minimizes one that fails.
//
// Regions receive a changed topology.yaml through a restart ("configure") or while they run ("change"). A region that
// the new file omits is decommissioned first, and the others get the file afterwards. If the file has a higher
// generation, that region is force-removed instead.
//
// # Checks
//
// Package gen/audit checks the clients' responses, stock and erasures. In addition, regions with equal vectors must
// hold equal rows at all times (I7), no entry may be applied before its dependencies (I6), no log position may be
// reused while a region knows the earlier entry (I14), and no stamp may be ahead of all clocks. After all faults have
// ended, every region must serve every client and garbage-collect deleted records. Equal vectors must give equal
// ETags, and a conditional write must replace the value that its client read; see startProbe. After each commit, the
// entries of indexes must match a scan of the rows, and in the end all indexes must be ready.
//
// Behaviour that docs/guarantees.md does not rule out is tolerated; see permittedAnomalies. Decommissioning a region
// permits no data loss, because its peers have all of its entries.
//
// The seed determines message delays. Goroutines that wake at the same instant run in any order, so reproducing a
// failure may take a few attempts.
package simulation
