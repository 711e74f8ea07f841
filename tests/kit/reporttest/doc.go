// Package reporttest helps to test the claims of an experiment's report: all must hold for good measurements, one bad
// measurement must break exactly its own claim, and none may hold without measurements.
package reporttest
