// Package node runs one region: it opens its parts, starts their loops and stops them.
//
//	             ┌──────────────────────── node ────────────────────────┐
//	clients ───▶ │ api ─▶ writer ─▶ store (Postgres) ─▶ shipper ─▶ stream│ ───▶ peers
//	peers   ───▶ │ applier ─▶ writer        position ◀─▶ peers' reports  │ ◀───
//	             └──────────────────────────────────────────────────────┘
//
// New binds the addresses, Run starts one goroutine for each loop. The keeper measures the stores,
// and saves what is known of the peers. Package gc deletes what is no longer needed.
//
// When one loop ends, all end. Only a defect, another process that uses the database, or the region's removal ends
// one: each loop waits out failures of the database, a peer or a link by itself.
//
// A running region applies changes of topology.yaml (Config.Reloads). One that is removed accepts no more writes, and ends
// when all registered peers that stay store its log; if one cannot be reached, it waits.
package node
