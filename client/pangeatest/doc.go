// Package pangeatest starts temporary Pangea worlds for the tests of an application. It runs `pangea sandbox`, with the
// program that PANGEA_BIN names or else with pangea from PATH.
package pangeatest
