// Package commands tests the commands of packages local and cli/operator together, on stacks of real processes.
package commands
