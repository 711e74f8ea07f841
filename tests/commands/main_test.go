package commands_test

import (
	"context"
	"io"
	"os"
	"testing"

	"github.com/urfave/cli/v3"
	"go.uber.org/goleak"

	"github.com/pangea-db/pangea/cli/program"
	"github.com/pangea-db/pangea/local"
	"github.com/pangea-db/pangea/local/stack"
	"github.com/pangea-db/pangea/tests/kit/stacktest"
)

func TestMain(m *testing.M) {
	goleak.VerifyTestMain(m,
		goleak.Cleanup(func(code int) { stacktest.RemovePrograms(); os.Exit(code) }),
		goleak.IgnoreAnyFunction("os/exec.(*Cmd).Wait"))
}

// run runs one of the package's commands on the stack of root.
func run(ctx context.Context, out io.Writer, root string, args ...string) error {
	command := program.WithUsageErrors(&cli.Command{Name: "pangea", Writer: out, ErrWriter: out, Flags: []cli.Flag{local.RootFlag()}, Commands: local.Commands()})
	return command.Run(ctx, append([]string{"pangea", "-root", root}, args...))
}

// startWorld runs `pangea up` for the regions us and eu, and removes them at the end of the test.
func startWorld(t *testing.T, out io.Writer) (string, *stack.Stack) {
	root := stacktest.RootDirWithPrograms(t, "us", "eu")
	return root, startWorldIn(t, out, root)
}

// startWorldIn is like startWorld, for the topology.yaml in root.
func startWorldIn(t *testing.T, out io.Writer, root string) *stack.Stack {
	t.Cleanup(func() {
		if err := run(context.Background(), t.Output(), root, "clean"); err != nil {
			t.Error(err)
		}
	})
	if err := run(t.Context(), out, root, "up"); err != nil {
		t.Fatal(err)
	}
	s, err := stack.Open(root)
	if err != nil {
		t.Fatal(err)
	}
	return s
}
