package operator

import (
	"fmt"
	"io"
	"maps"
	"net"
	"slices"
	"strings"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/cli/cert"
	"github.com/pangea-db/pangea/cli/terminal"
	"github.com/pangea-db/pangea/internal/loopback"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/region/trust"
)

// createMissingCerts creates the missing certificates and tokens, and prints which files to copy to each machine.
func createMissingCerts(c *cli.Command, world *topology.Topology, d cert.Directory) error {
	made, err := cert.MakeCredentials(world)
	if err == nil {
		err = checkServerCerts(world, d)
	}
	if err == nil && !d.CanSign() { // without the CA key nothing was created above, but tokens can still be made
		made, err = trust.CreateMissingCredentials(world)
	}
	out := c.Root().Writer
	for _, file := range made {
		fmt.Fprintln(out, "made", terminal.ShellPath(file))
	}
	if err != nil {
		return err
	}
	if len(made) == 0 {
		fmt.Fprintln(out, "Nothing is missing.")
	}
	printFilesToCopy(out, world)
	return nil
}

// checkServerCerts returns an error with instructions if a region, router or witness has no usable certificate.
func checkServerCerts(world *topology.Topology, d cert.Directory) error {
	list, err := d.List()
	if err != nil {
		return err
	}
	var bad, requests []string
	for _, c := range list {
		if hosts, needed := trust.ServerHosts(world)[c.Holder]; needed && c.State != cert.Valid && c.State != cert.RenewalDue {
			bad = append(bad, c.HolderName+" is "+c.StateWithReason())
			requests = append(requests, d.DescribeSigningRequest(c.Holder, hosts))
		}
	}
	switch {
	case len(bad) == 0:
		return nil
	case d.CanSign():
		return fmt.Errorf("%s. `pangea cert renew NAME` makes a new certificate", strings.Join(bad, "; "))
	}
	return fmt.Errorf("%s. There is no ca.key here: run this where it is, or ask the authority of ca.pem for these, "+
		"put each into its file with its chain and key (PEM), and repeat this:\n  %s", strings.Join(bad, "; "), strings.Join(requests, "\n  "))
}

// printFilesToCopy prints which credential files to copy to each machine.
func printFilesToCopy(out io.Writer, world *topology.Topology) {
	fmt.Fprintf(out, "From %s, every machine gets ca.pem, tokens, and revoked if there is one, and its own certificates:\n", terminal.ShellPath(world.TrustDir()))
	files := filesByMachine(world)
	for _, machine := range slices.Sorted(maps.Keys(files)) {
		fmt.Fprintf(out, "  %s: %s\n", machine, strings.Join(files[machine], " "))
	}
	fmt.Fprintln(out, "Clients get ca.pem and one token. ca.key goes to no machine: whoever has it can make any certificate.")
}

func filesByMachine(world *topology.Topology) map[string][]string {
	files := map[string][]string{}
	add := func(address string, h trust.Identity) {
		machine, _, _ := net.SplitHostPort(address)
		if loopback.IsHost(address) {
			machine = "this machine"
		}
		files[machine] = append(files[machine], trust.CertificateFile("", h))
	}
	for _, r := range world.Regions {
		add(r.HTTP, trust.Identity{Kind: trust.KindRegion, Name: r.Name})
		add(r.Router, trust.Identity{Kind: trust.KindRouter, Name: r.Name})
	}
	if world.Witness != nil {
		add(world.Witness.HTTP, trust.PeerIdentity(region.Witness))
	}
	return files
}
