package terminal

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"time"
	"unicode"

	"github.com/urfave/cli/v3"
	"golang.org/x/term"

	"github.com/pangea-db/pangea/cli/program"
	"github.com/pangea-db/pangea/client"
	"github.com/pangea-db/pangea/region"
)

// IsTerminal reports whether w is a terminal.
func IsTerminal(w io.Writer) bool {
	f, ok := w.(*os.File)
	return ok && term.IsTerminal(int(f.Fd()))
}

// Escape replaces control characters, line breaks and bidirectional controls with \uXXXX, and invalid UTF-8 with U+FFFD.
// Compact JSON keeps its meaning.
func Escape(text string) string {
	var escaped strings.Builder
	escaped.Grow(len(text))
	for _, r := range text {
		if NeedsEscape(r) {
			fmt.Fprintf(&escaped, `\u%04x`, r)
		} else {
			escaped.WriteRune(r)
		}
	}
	return escaped.String()
}

// NeedsEscape reports whether Escape replaces r with \uXXXX.
func NeedsEscape(r rune) bool {
	return unicode.IsControl(r) || r > unicode.MaxLatin1 && unicode.In(r, unicode.Bidi_Control, unicode.Zl, unicode.Zp)
}

// jsonEscape also matches an escaped backslash, so that the text after one is not taken for an escape.
var jsonEscape = regexp.MustCompile(`\\(\\|u[\da-f]{4})`)

// Unescape reverses Escape in a JSON value. It keeps the escapes that JSON requires.
func Unescape(value []byte) []byte {
	return jsonEscape.ReplaceAllFunc(value, func(escape []byte) []byte {
		if r, _, _, err := strconv.UnquoteChar(string(escape), '"'); err == nil && r > ' ' && NeedsEscape(r) {
			return []byte(string(r))
		}
		return escape
	})
}

// Command gives c the connection flags, escapes its errors, and makes it exit with status 130 after Ctrl-C and
// silently with 141 after its output was closed.
func Command(c *cli.Command) *cli.Command {
	action := c.Action
	c.Flags = append(c.Flags, ConnectionFlags()...)
	c.ShellComplete = completeClass
	c.HideHelpCommand = true // A key or a file may be called "help".
	c.OnUsageError = func(ctx context.Context, c *cli.Command, err error, _ bool) error {
		return exitError(ctx, program.UsageError(ctx, c, err, true))
	}
	c.Action = func(ctx context.Context, c *cli.Command) error {
		done := make(chan error, 2)
		go func() { done <- action(ctx, c) }()
		// A read of standard input or a write to a full pipe cannot be canceled, so the action gets a second to end.
		defer context.AfterFunc(ctx, func() { time.AfterFunc(time.Second, func() { done <- nil }) })()
		return exitError(ctx, <-done)
	}
	return c
}

func exitError(ctx context.Context, err error) error {
	if errors.Is(err, client.ErrUnauthorized) {
		err = fmt.Errorf("%w (this command reads its token from PANGEA_TOKEN)", err)
	}
	if errors.Is(err, syscall.ECONNREFUSED) {
		err = fmt.Errorf("%w (start the regions with `pangea up`, or name others with --address)", err)
	}
	file, _ := errors.AsType[*os.PathError](err)
	switch {
	case ctx.Err() != nil:
		return program.ExitStatus(130)
	case file != nil && errors.Is(file, syscall.EPIPE):
		return program.ExitStatus(141)
	case err != nil && Escape(err.Error()) != err.Error():
		return errors.New(Escape(strings.ReplaceAll(err.Error(), "\n", "; ")))
	}
	return err
}

// completeClass prints the classes where the command line expects one, and the flags elsewhere.
func completeClass(ctx context.Context, c *cli.Command) {
	if c.NArg() == 0 && strings.HasPrefix(c.ArgsUsage, "CLASS") || c.NArg() > 0 && strings.HasSuffix(c.Args().Get(c.NArg()-1), "-class") {
		for _, class := range region.Classes() {
			fmt.Fprintln(c.Root().Writer, class)
		}
		return
	}
	cli.DefaultCompleteWithFlags(ctx, c)
}
