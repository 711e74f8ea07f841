// Package report writes the results of an experiment, called a record, and generates docs/ledger.md from all records.
//
//	NAME.md            the assertions and whether they held, the tables, the curves, and how to repeat it
//	NAME.json          the same in machine-readable form
//	NAME.svg           the curves
//	figures/NAME.json  with the curves and all figures behind it; not committed
//	README.md          all records of the folder, and the sum of their writes
//
// A record must state its commit, machine, latency matrix and command, or it is rejected. Each file is written
// atomically, and replaces any file of the same name.
package report
