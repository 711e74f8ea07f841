// Package program holds what all commands share: signal handling, logging, common flags, error output and exit codes.
package program

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"os/signal"
	"slices"
	"syscall"
	"time"

	"github.com/urfave/cli/v3"
)

// Main runs a command with the arguments of this process, and ends the process.
func Main(command *cli.Command) { os.Exit(Run(command, os.Args, os.Stdout, os.Stderr)) }

// ExitStatus is an error that ends a command with this status and without a message.
type ExitStatus int

func (s ExitStatus) Error() string { return fmt.Sprintf("exit status %d", int(s)) }
func (s ExitStatus) Code() int     { return int(s) }

// Run runs command and returns the exit code: 0 for success, the result of the error's Code method if it has one (such
// as 2 for invalid usage), and otherwise 1.
func Run(command *cli.Command, args []string, stdout, stderr io.Writer) int {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	// A second Ctrl-C ends the program at once. Signals within a second of the first are ignored, because one Ctrl-C
	// may be delivered twice: by the terminal and by a task runner.
	context.AfterFunc(ctx, func() { time.AfterFunc(time.Second, stop) })
	command.Writer, command.ErrWriter = stdout, stderr
	if len(args) > 1 && args[1] == "help" && len(command.Commands) > 0 { // `pangea help up` is `pangea up -help`
		args = append(slices.Delete(slices.Clone(args), 1, 2), "-help")
	}
	err := command.Run(ctx, args)
	if _, silent := errors.AsType[ExitStatus](err); err != nil && !silent {
		if logsJSON(command) || slices.ContainsFunc(command.Commands, logsJSON) {
			loggerFor(command.ErrWriter, true, slog.LevelError).Error("exiting", "err", err)
		} else {
			fmt.Fprintf(command.ErrWriter, "%s: %v\n", command.Name, err)
		}
	}
	if log, ok := command.ErrWriter.(*nonBlockingLogWriter); ok {
		log.waitForFlush(logFlushTimeout)
	}
	if err == nil {
		return 0
	}
	var coded interface{ Code() int }
	if errors.As(err, &coded) {
		return coded.Code()
	}
	return 1
}
