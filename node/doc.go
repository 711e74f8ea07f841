// Package node is the process of one region: it wires the components together, starts their loops and stops them. It is
// not a stable API.
//
//	             ┌──────────────────────── node ────────────────────────┐
//	clients ───▶ │ api ─▶ writer ─▶ store (Postgres) ─▶ shipper ─▶ stream│ ───▶ peers
//	peers   ───▶ │ applier ─▶ writer        position ◀─▶ peers' reports  │ ◀───
//	             └──────────────────────────────────────────────────────┘
//
// New binds the addresses, and Run starts one goroutine for each loop. The monitor measures storage and saves the
// peers' progress. Package gc deletes data that is no longer needed.
//
// When one loop returns, all loops stop. That happens only after a bug, when another process takes over the database,
// or when the region is removed. Each loop retries on its own after a failure of the database, a peer or a link.
//
// A running region applies changes of topology.yaml (Config.TopologyReloads). A region that is removed from the file stops
// accepting writes, and exits once all remaining registered peers store its log. It waits for peers that are
// unreachable.
package node
