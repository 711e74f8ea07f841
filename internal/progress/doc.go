// Package progress shows the progress of a long operation: as a bar on a terminal, and otherwise as occasional lines.
// It never delays or fails the operation.
package progress
