package commands_test

import (
	"bytes"
	"cmp"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/local"
	"github.com/pangea-db/pangea/local/stack"
	"github.com/pangea-db/pangea/tests/kit/stacktest"
)

const (
	traceID     = "4bf92f3577b34da6a3ce929d0e0e4736"
	traceparent = "00-" + traceID + "-00f067aa0ba902b7-01"
	committed   = "time=2026-11-23T15:00:00.000Z level=INFO msg=committed region=us trace=" + traceID + " origin=us epoch=1 seq=7\n"
	merged      = "time=2026-11-23T15:00:00.050Z level=INFO msg=merged region=eu origin=us epoch=1 seq=7\n"
)

// logs runs that command with the line of eu on its standard input. It returns the output, or the error.
func logs(t *testing.T, root string, args ...string) string {
	var out bytes.Buffer
	command := &cli.Command{Name: "pangea", Reader: strings.NewReader(merged), Writer: &out, Flags: []cli.Flag{local.RootFlag()}, Commands: local.Commands()}
	if err := command.Run(t.Context(), append([]string{"pangea", "-root", root, "logs"}, args...)); err != nil {
		return err.Error()
	}
	return out.String()
}

func TestLogs_ShowsATraceOfFilesOrOfTheStack(t *testing.T) {
	empty, root := t.TempDir(), stacktest.RootDir(t, "us", "eu")
	s, err := stack.Open(root)
	if err != nil {
		t.Fatal(err)
	}
	us := s.LogFile("region-us")
	for file, text := range map[string]string{us: committed, s.LogFile("region-eu"): merged} {
		if err := cmp.Or(os.MkdirAll(filepath.Dir(file), 0o700), os.WriteFile(file, []byte(text), 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	const both = "region-eu merged origin=us epoch=1 seq=7\n"
	for _, c := range []struct{ got, want string }{
		{logs(t, root, "--trace", traceID), both},
		{logs(t, empty, "--trace", traceparent, us, "-"), both},
		{logs(t, empty, "--trace", "Traceparent: "+strings.ToUpper(traceparent), "-", us), both},
		{logs(t, empty, "-json", "--trace", traceID, us), `"part":"region-us"`},
		{logs(t, empty, "--trace", traceID), "name files with the logs of regions and routers, or - for standard input"},
		{logs(t, empty, "--trace", traceID, "-"), "no line has the trace " + traceID + " in standard input. Check"},
		{logs(t, root, "--trace", traceID, "eu"), "the arguments are files"},
		{logs(t, root, "--trace", traceID, empty), "is a directory"},
		{logs(t, root, "--trace", ""), "give a trace id of 32"},
		{logs(t, root, "--trace", traceID, "-f"), "leave out -f and -n"},
	} {
		if !strings.Contains(c.got, c.want) {
			t.Errorf("got %q, want %q in it", c.got, c.want)
		}
	}
}
