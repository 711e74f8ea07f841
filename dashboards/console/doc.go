// Package console is the live page that a router serves at /console: the state, speed and lag of regions and links,
// records as each region has them, lost writes, and on a local stack faults, load and a tour.
//
//	regions /status /metrics /digest /log /conflicts ┐
//	routers /router/status                           ├─▶ gatherer ─▶ Snapshot ─▶ hub ─▶ watchers (server-sent events)
//	toxiproxy, by Config.Links                       ┘   once a second, while anybody watches
//
//	browser ── /console/faults, /console/load ─▶ guard ─▶ the program chaos, Config.Load
//	browser ── /console/record, /console/note, … ─▶ guard ─▶ a region, or each
//
// Regions are asked at their own addresses, not over the links, so that both sides of a cut stay
// visible. All watchers share one gatherer. Pinned records of other regions are not asked for (I11).
//
// Regions are compared at their common vector (I7), and only those that answered. As a digest scans
// every row, comparing takes at most a tenth of the time, or happens every five minutes.
//
// Faults and load need a loopback listener, and a request that names a loopback host and comes
// from no other site. A fault is one of five verbs and plain words: it can set no flag of chaos, and
// delete nothing.
//
// The page loads nothing from elsewhere. Its charts are bundled by `task console` and committed, so
// that only a change to them needs Node.
//
// # Failure handling
//
//	a region, router or toxiproxy is silent   the snapshot says so in its place
//	a region is slow to count or to list      its rates, or its lost writes, are left out
//	a region's digest takes long              the last comparison stays, with its time
//	regions are far apart                     the comparison says how much it has left out
//	a watcher does not keep up                it is disconnected, and gets what it missed when it returns
//	nobody watches                            the charts have a gap, and no rate spans it
//	a region refuses an edit of the note      the page keeps it and says so, and sends it again
//	a region refuses another request          its Reply has the refusal, and the page shows it
//	a fault cannot be done                    the error of chaos is shown
//	a fault takes over Config.FaultTimeout    chaos is interrupted, and the answer says so
package console
