package commands_test

import (
	"io"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/creack/pty"

	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/tests/kit/stacktest"
)

func TestPsql_IsReadOnlyForAPerson(t *testing.T) {
	t.Parallel()
	root, s := startWorld(t, t.Output())
	// With exec the command leads the foreground process group, as one that is typed does. Before "exit" it is a line of a script.
	inTerminal := func(root, line, typed, want string) {
		t.Helper()
		shell := exec.CommandContext(t.Context(), "sh", "-c", line, s.Executable())
		shell.Dir, shell.Env = root, append(os.Environ(), "PSQL_PAGER=cat", "PSQL_HISTORY="+os.DevNull, "PGOPTIONS=-cwork_mem=6MB")
		terminal, err := pty.Start(shell)
		if err != nil {
			t.Fatal(err)
		}
		defer terminal.Close()
		_, _ = io.WriteString(terminal, typed)
		shown, _ := io.ReadAll(terminal) // Linux ends it with EIO.
		if err := shell.Wait(); !strings.Contains(string(shown), want) {
			t.Errorf("%s: %v, it shows %q, want %q", line, err, shown, want)
		}
	}
	const change, refused, done = ` -c "delete from profile"`, "in a read-only transaction", "DELETE 0"
	inTerminal(root, `exec "$0" psql us`+change, "", refused)
	inTerminal(root, `exec "$0" psql us`+change, "", "pangea psql --write us")
	inTerminal(root, `"$0" psql us; exit`, "delete from profile;\n\\q\n", refused)
	inTerminal(root, `exec "$0" psql --write us`+change, "", done)
	inTerminal(root, `exec "$0" psql us --write`+change, "", done)
	inTerminal(root, `"$0" psql us`+change+"; exit", "", done)
	inTerminal(root, `echo "delete from profile" | "$0" psql us`, "", done)
	inTerminal(root, `exec "$0" psql --help`, "", "[--write] REGION")

	address := s.Topology().Regions[0].Postgres
	uri, keywords := "postgres://pangea@"+address+"/pangea", "user=pangea host="+strings.Replace(address, ":", " port=", 1)
	for dsn, want := range map[string]string{
		uri:                                     "on|6MB",
		uri + "?options=-cwork_mem%3D5MB":       "on|5MB",
		keywords + " options='-c work_mem=5MB'": "on|5MB",
		keywords + " options=-cwork_mem=5MB":    "on|5MB",
	} {
		external := stacktest.RootDir(t, "us")
		stacktest.EditTopology(t, external, func(topo *topology.Topology) { topo.Regions[0].Postgres = dsn })
		inTerminal(external, `exec "$0" psql us -wAtc "select current_setting('transaction_read_only'), current_setting('work_mem')"`, "", want)
	}
}
