// Package terminal holds what the commands for records share: the connection to a world, exit statuses, the escaping
// of control characters, and progress.
package terminal
