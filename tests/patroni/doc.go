// Package patroni tests a region whose database is a Patroni cluster, with real etcd and HAProxy. Under load, it
// switches the primary over, kills it, and loses the machines of the primary and of the region. It prints how long
// each event interrupts clients. The directory testdata has the configuration of all programs.
//
// Run it as root with `go tool task test:patroni`. All processes run in namespaces that end with the test. Their logs
// stay in .task/patroni until the next run.
//
// PANGEA_ROUNDS is the number of switchovers and of kills, by default 5. PANGEA_BIN names the program to test, by
// default a build of the working tree.
package patroni
