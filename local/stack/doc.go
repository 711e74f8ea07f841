// Package stack runs Pangea on this machine: for each region of topology.yaml a
// Postgres cluster, a region and a router, and one toxiproxy for the links.
//
//	postgres-us  postgres-eu  postgres-ap  toxiproxy
//	region-us    region-eu    region-ap
//	router-us    router-eu    router-ap
//
// Each of these processes is called a part. Up starts the rows from top to bottom, and the parts of a row concurrently;
// Down stops them in reverse. Parts run in the background and outlive the command that started them. All state is below
// .pangea in the root directory: logs in log, pid files in run, executables in bin, and data in postgres and in one
// directory per region.
//
// Up is idempotent: it restarts dead processes with their data, and resumes paused ones. Only Clean and Destroy delete
// data. A file lock serializes the commands that change a stack, and pid file locks prevent a process from being
// started twice (see package process).
//
// Port conflicts are reported before anything starts. A process that exits during startup is reported immediately, with
// the last line of its log. Processes started before it keep running.
package stack
