// Package postgres finds or installs PostgreSQL and runs clusters of it.
//
// A Cluster is one data directory and the postmaster on it: its own settings, no
// passwords, reachable over 127.0.0.1 and a unix socket. StartTemporary gives a test a
// cluster that is deleted when the test ends, even if the test is killed.
//
// Postgres refuses to run as root, so root runs it as the user "postgres" or "nobody". That user may lack access to a
// parent of the data directory, such as /root; the programs then inherit an open descriptor of the directory (see
// dirAccessMethod). ResolveDataRoot locates a stack's data even after its folder was moved or copied.
//
// Every commit is durable (I1): fsync and synchronous_commit stay on. A cluster
// keeps its data when it is killed.
package postgres
