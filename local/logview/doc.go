// Package logview prints the logs of the stack's processes, merged by time, in this format:
//
//	time, level, part, message, then the attributes
//
// Regions and routers log as slog's text; Postgres and toxiproxy have formats of their own. A line
// in none of these formats is printed unchanged, at the time of the line before it.
//
// In follow mode, new lines are printed as they arrive, ordered only within each file. They are read with `tail -F`,
// which handles files that do not exist yet or are replaced.
//
// ShowTrace prints only the lines of one request trace (see package trace), from logs collected on any machine.
package logview
