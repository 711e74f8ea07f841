// Package logview prints the logs of the stack's parts, merged in the order of time:
//
//	time, level, part, message, then the attributes
//
// Regions and routers log as slog's text; Postgres and toxiproxy have formats of their own. A line
// in none of these formats is printed unchanged, at the time of the line before it.
//
// Lines that are added later are printed as they come, in the order of each file. The program tail
// reads them, as it waits for files that do not exist yet or are replaced.
//
// ShowTrace shows the lines of one trace instead (package trace), from logs that were collected anywhere.
package logview
