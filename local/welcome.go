package local

import (
	"fmt"
	"io"
	"os/exec"
	"path/filepath"

	"github.com/jedib0t/go-pretty/v6/table"

	"github.com/pangea-db/pangea/cli/terminal"
	"github.com/pangea-db/pangea/local/stack"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/region/trust"
)

// renderAddressTable renders a table of the addresses that clients and operators use.
func renderAddressTable(topo *topology.Topology) string {
	t := terminal.NewTable(nil, "", "router", "region", "nats", "nats monitor", "postgres")
	for _, r := range topo.Regions {
		monitor := "http://" + r.NATSMonitor
		if topo.TrustPath != "" && !topo.Insecure {
			monitor = "off"
		}
		t.AppendRow(table.Row{r.Name, topo.Scheme() + "://" + r.Router, topo.Scheme() + "://" + r.HTTP, r.NATS, monitor, r.Postgres})
	}
	return t.Render()
}

// printWelcome prints the endpoints and some commands to try.
func printWelcome(out io.Writer, s *stack.Stack) {
	world := s.Topology()
	first, last := world.Regions[0], world.Regions[len(world.Regions)-1]
	near, far := world.Scheme()+"://"+first.Router, world.Scheme()+"://"+last.Router
	fmt.Fprintf(out, "%s\nWatch: %s/console\n", renderAddressTable(world), near)
	printLoginHint(out, world)
	fmt.Fprintf(out, `Try:
  %[1]s -X POST %[3]s/counter/a/incr
  %[2]s %[4]s/counter/a
  %[1]s -X PUT %[3]s/profile/ada -d '{"name":"Ada"}'
  pangea psql %[5]s -c "select * from counter_value"
`, curlCommand(world, trust.RoleWriter), curlCommand(world, trust.RoleReader), near, far, last.Name)
	if first != last {
		fmt.Fprintf(out, "  pangea chaos partition %s %s\n", first.Name, last.Name)
	}
	fmt.Fprintln(out, "  pangea help")
	if _, err := exec.LookPath("pangea"); err != nil {
		fmt.Fprintf(out, "pangea is not on your path yet: alias pangea=%s\n", s.Executable())
	}
}

// printLoginHint prints how to log in to the web console, if the deployment uses TLS.
func printLoginHint(out io.Writer, world *topology.Topology) {
	if dir := world.TrustDir(); dir != "" {
		fmt.Fprintf(out, "  The browser must trust %s. Log in with any name, and a token from %s as the password.\n",
			terminal.ShellPath(trust.AuthorityFile(dir)), terminal.ShellPath(filepath.Dir(trust.TokenFile(dir, trust.RoleReader))))
	}
}

// curlCommand returns the start of a curl command line. If the deployment uses TLS, it includes the CA certificate and
// the token of the given role.
func curlCommand(world *topology.Topology, role trust.Role) string {
	dir := world.TrustDir()
	if dir == "" {
		return "curl"
	}
	return fmt.Sprintf(`curl --cacert %s -H "Authorization: Bearer $(cat %s)"`, terminal.ShellPath(trust.AuthorityFile(dir)), terminal.ShellPath(trust.TokenFile(dir, role)))
}
