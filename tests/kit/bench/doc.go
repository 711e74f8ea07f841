// Package bench provides common inputs for the benchmarks of the write path, so that the results of its stages can be
// added up: the same writes, the same group sizes, and a CPU meter that includes the database's work.
//
// It is imported by tests only.
package bench
