package operator

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/jedib0t/go-pretty/v6/table"
	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/cli/cert"
	"github.com/pangea-db/pangea/cli/program"
	"github.com/pangea-db/pangea/cli/terminal"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/region/trust"
)

const certHelp = `Without a command it makes what is missing in the directory that the key trust of
topology.yaml names: an authority, a certificate for each region, router and witness, and a
token for each role. It replaces nothing, and says which files go to which machine.

To use an authority of your own, put its certificate there as ca.pem, and its key as ca.key
(PEM, without a passphrase). With ca.pem alone it says what to ask that authority for.

Parts read the directory again each second: no change of it needs a restart.`

// CertCommand returns `pangea cert`.
func CertCommand() *cli.Command {
	command := program.WithUsageErrors(&cli.Command{
		Name: "cert", Usage: "make, show, renew and revoke the certificates of a world with TLS", Description: certHelp, HideHelpCommand: true,
		Commands: []*cli.Command{
			{
				Name: "show", Usage: "show each certificate: its holder, serial number, hosts, expiry and state",
				Description: "A certificate is due 30 days before its chain expires, or for the last third of a shorter validity period.",
				Flags:       []cli.Flag{program.JSONFlag()},
				Action:      actionWithCertDirectory(showCerts),
			},
			{
				Name: "renew", Usage: "replace the certificates that are due, expired or lack their host, or those named", ArgsUsage: "[NAME]...",
				Description: "NAME is a holder of `pangea cert show`, such as region-us. The new certificate has a new key, and keeps\n" +
					"the hosts. The previous one is valid until it expires: if its key was lost, revoke it first.",
				Flags:  []cli.Flag{validityDaysFlag(), &cli.StringSliceFlag{Name: "host", Usage: "one more `NAME` or address by which clients reach those named; repeatable"}},
				Action: actionWithCertDirectory(renewCerts),
			},
			{
				Name: "issue", Usage: "make a client certificate for a person or an application", ArgsUsage: "ROLE NAME",
				Description: "ROLE is reader, writer, eraser or operator. The file has the key too, and is used in place of a token.",
				Flags:       []cli.Flag{validityDaysFlag()},
				Action:      actionWithCertDirectory(issueCert),
			},
			{
				Name: "revoke", Usage: "revoke a certificate", ArgsUsage: "NAME",
				Description: "NAME is a holder of `pangea cert show`. Its serial number is added to the file revoked.\n" +
					"To revoke a token, take it out of its file in tokens.",
				Action: actionWithCertDirectory(revokeCert),
			},
		},
	})
	unknown := command.Action
	command.Action = func(ctx context.Context, c *cli.Command) error {
		if c.Args().Present() {
			return unknown(ctx, c)
		}
		return actionWithCertDirectory(createMissingCerts)(ctx, c)
	}
	return command
}

func validityDaysFlag() cli.Flag {
	return &cli.IntFlag{Name: "days", Usage: "validity period, in days", Value: int(trust.CertificateValidity / day), Validator: func(days int) error {
		if limit := int(trust.AuthorityValidity / day); days < 1 || days > limit {
			return fmt.Errorf("want 1 to %d", limit)
		}
		return nil
	}}
}

const day = 24 * time.Hour

func certValidityFromFlag(c *cli.Command) time.Duration { return time.Duration(c.Int("days")) * day }

// actionWithCertDirectory returns a CLI action that opens the certificate directory named in topology.yaml and calls do.
func actionWithCertDirectory(do func(*cli.Command, *topology.Topology, cert.Directory) error) cli.ActionFunc {
	return terminal.WithTopology(func(_ context.Context, c *cli.Command, topo *topology.Topology) error {
		d, err := cert.Open(topo)
		if err != nil {
			return err
		}
		return do(c, topo, d)
	})
}

func showCerts(c *cli.Command, _ *topology.Topology, d cert.Directory) error {
	list, err := d.List()
	if err != nil {
		return err
	}
	return program.PrintResult(c, list, func(out io.Writer) {
		t := terminal.NewTable(out, "holder", "serial", "hosts", "expires", "state")
		for _, one := range list {
			t.AppendRow(table.Row{one.HolderName, one.Serial, strings.Join(one.Hosts, " "), formatDate(one.Expires), one.StateWithReason()})
		}
		t.Render()
	})
}

func formatDate(t time.Time) string {
	if t.IsZero() {
		return ""
	}
	return t.Format(time.DateOnly)
}

// formatExpiry returns the certificate's expiry date, followed by its StateReason if it has one.
func formatExpiry(c cert.Certificate) string {
	return strings.TrimSuffix(formatDate(c.Expires)+" ("+c.StateReason+")", " ()")
}

func renewCerts(c *cli.Command, world *topology.Topology, d cert.Directory) error {
	chosen, err := certsToRenew(c, d)
	if err != nil {
		return err
	}
	out := c.Root().Writer
	for _, former := range chosen {
		next, err := d.Renew(former, c.StringSlice("host"), certValidityFromFlag(c))
		if err != nil {
			return err
		}
		fmt.Fprintf(out, "%s is valid until %s: copy %s to its holder.\n", next.HolderName, formatExpiry(next), terminal.ShellPath(next.File))
		if former.State == cert.Valid || former.State == cert.RenewalDue || former.State == cert.WrongHost {
			fmt.Fprintf(out, "  The previous one, with the serial number %s, is valid until %s. If others may have its key, add that number to %s.\n",
				former.Serial, formatDate(former.Expires), terminal.ShellPath(trust.RevocationListFile(world.TrustDir())))
		}
	}
	if len(chosen) == 0 {
		fmt.Fprintln(out, "No certificate of a holder is due. To renew one all the same, name it.")
	}
	return nil
}

// certsToRenew returns the certificates named in the arguments, or else all that need renewal. A revoked certificate is
// renewed only if it is named.
func certsToRenew(c *cli.Command, d cert.Directory) (chosen []cert.Certificate, err error) {
	for _, name := range c.Args().Slice() {
		one, err := d.Find(name)
		if err != nil {
			return nil, err
		}
		chosen = append(chosen, one)
	}
	if len(chosen) > 0 {
		return chosen, nil
	}
	if c.IsSet("host") {
		return nil, errors.New("name the certificates that get the host: pangea cert renew --host db.example.com router-us")
	}
	chosen, err = d.List()
	return slices.DeleteFunc(chosen, func(one cert.Certificate) bool {
		return one.Holder == trust.Identity{} || one.State != cert.RenewalDue && one.State != cert.Expired && one.State != cert.WrongHost
	}), err
}

func issueCert(c *cli.Command, world *topology.Topology, d cert.Directory) error {
	if c.NArg() != 2 {
		return errors.New("name a role and a person: pangea cert issue writer ada")
	}
	made, err := d.Issue(c.Args().Get(0), c.Args().Get(1), certValidityFromFlag(c))
	if err != nil {
		return err
	}
	fmt.Fprintf(c.Root().Writer, "%s is valid until %s. Its file has its key too:\n  curl --cacert %s --cert %s https://%s/status\n",
		made.HolderName, formatExpiry(made), terminal.ShellPath(trust.AuthorityFile(world.TrustDir())), terminal.ShellPath(made.File), world.Regions[0].Router)
	return nil
}

func revokeCert(c *cli.Command, world *topology.Topology, d cert.Directory) error {
	if c.NArg() != 1 {
		return errors.New("name one holder of `pangea cert show`: pangea cert revoke writer-ada")
	}
	one, err := d.Find(c.Args().First())
	if err != nil {
		return err
	}
	if err := d.Revoke(one); err != nil {
		return err
	}
	fmt.Fprintf(c.Root().Writer, "%s, with the serial number %s, is revoked: copy %s to every machine.\n", one.HolderName, one.Serial, terminal.ShellPath(trust.RevocationListFile(world.TrustDir())))
	if one.RevocationID != one.Serial {
		fmt.Fprintln(c.Root().Writer, "Other issuers may use that number, so the file has the fingerprint of its key. While releases up to 0.3 run, add the number too.")
	}
	if _, runs := trust.ServerHosts(world)[one.Holder]; runs {
		fmt.Fprintf(c.Root().Writer, "The other parts refuse %s until it has a new one: pangea cert renew %[1]s\n", one.HolderName)
	}
	return nil
}
