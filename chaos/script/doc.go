// Package script parses and runs fault injection commands. The command line and scenario files share one table of
// verbs.
//
//	# A region is lost and comes back.
//	at 0s   kill eu
//	at 15s  start eu
//
// A line is a time since the beginning and a command as typed in a shell; # begins a comment.
// Times do not decrease. There are no loops, conditions or variables.
//
// The whole file is validated before the first command runs, and every invalid line is reported. Commands run one at a
// time, each at its scheduled time or as soon as the previous one finishes. After the last line, an error or Ctrl-C,
// all injected faults are healed: links and clocks are reset, and processes restarted. A destroyed region recovers the
// data that its peers have.
package script
