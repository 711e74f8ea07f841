// Package terminal holds what the commands for operators and for records share: the topology in --root, the connection
// to a world, exit statuses, tables, the escaping of control characters, and progress.
package terminal
