package script

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/chaos"
)

// argsParser turns the arguments and flags of a chaos subcommand into an action.
type argsParser func(w *chaos.World, words []string, c *cli.Command) (chaos.Action, error)

// subcommand defines one chaos subcommand, such as "partition".
type subcommand struct {
	name, argsUsage, usage string
	flags                  []cli.Flag
	parse                  argsParser
}

// subcommands returns the table of chaos subcommands. It builds a new table on each call, because flag objects keep their
// parsed values.
func subcommands() []subcommand {
	mode := &cli.StringFlag{Name: "mode", Usage: "refuse: connections are closed and refused; blackhole: they stay open, and bytes are dropped", Value: "refuse"}
	hang := &cli.StringFlag{Name: "mode", Usage: "write: nothing is committed; answer: commits are durable, but not acknowledged; slow: each commit takes 100 ms more", Value: "write"}
	jitter := &cli.StringFlag{Name: "jitter", Usage: "random variation of the round-trip time (default: the topology's)"}
	machine := &cli.BoolFlag{Name: "machine", Usage: "also restore the stream, and restart the region"}
	damage := &cli.StringFlag{Name: "mode", Usage: "delete: remove the stream; cut: truncate it; garble: corrupt a byte; old: restore the saved copy", Value: "delete"}
	within := &cli.DurationFlag{Name: "within", Usage: "stop waiting after this `TIME`", Value: 10 * time.Second}
	now := &cli.BoolFlag{Name: "now", Usage: "do not wait until the process is ready"}
	return []subcommand{
		{"partition", "A B | 'A>B' | A", "cut the links between two regions, in one direction, or of one region", []cli.Flag{mode}, faultParserWithMode((*chaos.World).Partition)},
		{"latency", "A B RTT | reset", "set the round trip between two regions", []cli.Flag{jitter}, parseLatency},
		{"bandwidth", "A B RATE | 'A>B' RATE | A RATE", "limit the rate of each connection, such as 512KB/s", nil, faultParser((*chaos.World).BandwidthFault)},
		{"skew", "REGION TIME", "set a region's clock ahead, or behind by -200ms", nil, faultParser((*chaos.World).SkewClock)},
		{"stall", "REGION", "block the commits of a region's database; reads continue", []cli.Flag{hang}, faultParserWithMode((*chaos.World).StallCommits)},
		{"heal", "[A B | A]", "undo all changes to links, clocks and commits: of two regions, of one, or of all", nil, actionParser((*chaos.World).Heal)},
		{"kill", "PART", "kill -9 a region, or its database, or its router", nil, faultParser((*chaos.World).Kill)},
		{"pause", "PART", "suspend a process (kill -STOP): it keeps its connections and does not respond", nil, faultParser((*chaos.World).Pause)},
		{"destroy", "REGION", "kill a region and its Postgres, and delete their data", nil, faultParser((*chaos.World).Destroy)},
		{"save", "REGION", "make a point-in-time copy of a region's database and stream", nil, actionParser((*chaos.World).SaveDisks)},
		{"restore", "REGION", "restore the saved database while the region runs", []cli.Flag{machine}, parseRestore},
		{"harm", "REGION", "kill a region, damage its stream files, and restart it", []cli.Flag{damage}, faultParserWithMode((*chaos.World).DamageStream)},
		{"fill", "REGION", "fill the disk of a region's database; needs a dedicated disk, as in `pangea nemesis`", nil, faultParser((*chaos.World).FillDisk)},
		{"swap", "REGION [PROGRAM]", "run a region with another build of its program, or with its own again", nil, faultParser((*chaos.World).SwapBuild)},
		{"await", "REGION STATE", "wait until a region is in a state: ready, unready, joins (installs a snapshot), salvages (replays its own log) or behind", []cli.Flag{within}, parseAwait},
		{"start", "PART", "start or resume a process, and wait until it is ready", []cli.Flag{now}, parseStart},
		{"resume", "PART", "the same as start", []cli.Flag{now}, parseStart},
	}
}

// faultToAction converts the result of parsing a fault into the action that injects the fault.
func faultToAction(f chaos.Fault, err error) (chaos.Action, error) { return f.InjectAction(), err }

func faultParser(parseFault func(*chaos.World, []string) (chaos.Fault, error)) argsParser {
	return func(w *chaos.World, words []string, _ *cli.Command) (chaos.Action, error) {
		return faultToAction(parseFault(w, words))
	}
}

// faultParserWithMode is like faultParser, for faults that take the -mode flag.
func faultParserWithMode(parseFault func(w *chaos.World, words []string, mode string) (chaos.Fault, error)) argsParser {
	return func(w *chaos.World, words []string, c *cli.Command) (chaos.Action, error) {
		return faultToAction(parseFault(w, words, c.String("mode")))
	}
}

func actionParser(parseAction func(*chaos.World, []string) (chaos.Action, error)) argsParser {
	return func(w *chaos.World, words []string, _ *cli.Command) (chaos.Action, error) {
		return parseAction(w, words)
	}
}

func parseLatency(w *chaos.World, words []string, c *cli.Command) (chaos.Action, error) {
	if len(words) == 1 && words[0] == "reset" {
		return chaos.Action{Do: w.Network.ResetLatency, EffectDescription: "every link has the round trip of the topology"}, nil
	}
	return faultToAction(w.LatencyFault(words, c.String("jitter")))
}

func parseRestore(w *chaos.World, words []string, c *cli.Command) (chaos.Action, error) {
	return faultToAction(w.RestoreDisks(words, c.Bool("machine")))
}

func parseAwait(w *chaos.World, words []string, c *cli.Command) (chaos.Action, error) {
	return w.AwaitState(words, c.Duration("within"))
}

func parseStart(w *chaos.World, words []string, c *cli.Command) (chaos.Action, error) {
	if c.Bool("now") {
		return w.StartWithoutWaiting(words)
	}
	return w.Start(words)
}

// Commands returns the chaos subcommands, such as "partition" and "kill". Each one parses its arguments into an action
// and passes it to runAction.
func Commands(openWorld func(context.Context, *cli.Command) (*chaos.World, error), runAction func(context.Context, *cli.Command, chaos.Action) error) []*cli.Command {
	var commands []*cli.Command
	for _, v := range subcommands() {
		commands = append(commands, &cli.Command{
			Name: v.name, Usage: v.usage, Flags: v.flags,
			UsageText: strings.TrimSpace("chaos " + v.name + " " + v.argsUsage),
			Action: func(ctx context.Context, c *cli.Command) error {
				w, err := openWorld(ctx, c)
				if err != nil {
					return err
				}
				act, err := v.parse(w, c.Args().Slice(), c)
				if err != nil {
					return err
				}
				return runAction(ctx, c, act)
			},
		})
	}
	return commands
}

// WithShortUsageErrors makes root report an unknown verb or flag in one sentence instead of a page of help.
func WithShortUsageErrors(root *cli.Command) *cli.Command {
	root.Action = rejectUnknownSubcommand
	for _, c := range append(root.Commands, root) {
		c.HideHelpCommand = true
		c.OnUsageError = func(_ context.Context, c *cli.Command, err error, _ bool) error {
			return &chaos.UsageError{Text: fmt.Sprintf("%v: see chaos %s -help", err, c.Name)}
		}
	}
	return root
}

func rejectUnknownSubcommand(_ context.Context, root *cli.Command) error {
	var names []string
	for _, c := range root.Commands {
		names = append(names, c.Name)
	}
	if !root.Args().Present() {
		return &chaos.UsageError{Text: "name a verb: " + strings.Join(names, ", ")}
	}
	return &chaos.UsageError{Text: fmt.Sprintf("unknown verb %q: the verbs are %s", root.Args().First(), strings.Join(names, ", "))}
}
