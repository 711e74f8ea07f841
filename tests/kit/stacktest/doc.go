// Package stacktest creates root directories for tests of the local stack. Each has a topology.yaml with free ports
// and, optionally, the real programs, which are built once per process.
package stacktest
