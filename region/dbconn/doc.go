// Package dbconn owns all of a region's connections to Postgres. It knows nothing of the region's tables.
//
//   - The writer chooses the server: the first host of the connection string that accepts writes, or else the first primary.
//     The pools connect only to that server's address, and all their connections are closed whenever the writer reconnects.
//   - A monitor queries the server every second (monitor.go). It closes all connections if the server does not respond.
//     It also does so if the server is read-only or refuses new connections, once the connection string leads to a better one.
//   - Every query has a deadline (deadline.go), and every socket has a TCP user timeout (dial.go).
package dbconn
