package operator

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/cli/program"
	"github.com/pangea-db/pangea/cli/terminal"
	"github.com/pangea-db/pangea/client"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/region/trust"
)

// EraseCommand returns `pangea erase`.
func EraseCommand() *cli.Command {
	return &cli.Command{
		Name: "erase", Usage: "erase a person's records in all regions, with their handles, conflicts and log entries", ArgsUsage: "PREFIX/... KEY...",
		Description: "An argument that ends with / is a prefix, and selects all records under it. An erasure cannot be undone.\n" +
			"It continues after this command exits. Records are gone within seconds if all regions are reachable; it is\n" +
			"done when logs and idempotency keys from before are gone too, which may take a day.\n" +
			"In a world with TLS it needs the role eraser or operator.\n\n" +
			"  pangea erase person/42/ --dry-run\n" +
			"  pangea erase person/42/ cart:42 --wait\n" +
			"  pangea erase --id ID              show the progress of an erasure\n" +
			"  pangea erase --from erased.txt    repeat erasures after a restore",
		Flags: []cli.Flag{
			&cli.BoolFlag{Name: "wait", Usage: "show progress until the erasure is done"},
			&cli.StringSliceFlag{Name: "id", Usage: "only show the status of the erasure with this `ID`"},
			&cli.StringFlag{Name: "from", Usage: "read prefixes and keys from `FILE`, one a line; - is standard input", OnlyOnce: true},
			&cli.BoolFlag{Name: "literal", Usage: "accept lines of --from that look like mistakes, such as keys with commas or quotes"},
			&cli.BoolFlag{Name: "dry-run", Usage: "count the records and handles that match, and erase nothing", OnlyOnce: true},
			program.JSONFlag(),
		},
		HideHelpCommand: true, // "help" may be the key of a record to erase, so it must not be a subcommand
		Action:          terminal.WithTopology(runErase),
	}
}

func runErase(ctx context.Context, c *cli.Command, topo *topology.Topology) error {
	ids := c.StringSlice("id")
	if orders := c.Args().Present() || c.IsSet("from"); orders == (len(ids) > 0) {
		return errors.New("name what to erase, as in `pangea erase person/42/ cart:42`, or ask about an erasure with --id ID, but not both")
	}
	if c.Bool("dry-run") && len(ids) > 0 {
		return errors.New("--dry-run takes prefixes and keys: leave it out to ask about an erasure with --id")
	}
	all, err := parseErasurePatterns(c)
	if err != nil {
		return fmt.Errorf("nothing was ordered: %w", err)
	}
	if len(ids)+len(all) == 0 {
		fmt.Fprintln(program.ProgressWriter(c), "the list is empty: nothing was ordered")
	}
	if c.Bool("dry-run") {
		return previewErasures(ctx, c, topo, splitIntoErasureRequests(all, topo.Pins))
	}
	ordered, err := submitErasures(ctx, program.ProgressWriter(c), topo, splitIntoErasureRequests(all, topo.Pins))
	switch {
	case errors.Is(err, client.ErrNotAcknowledged) && c.Bool("wait"): // only a warning, because --wait goes on to wait for all regions
		fmt.Fprintln(program.ProgressWriter(c), err)
	case err != nil:
		return err
	}
	return showErasures(ctx, c, topo, append(ids, ordered...))
}

// newRegionClient returns a client that contacts only the named region, or any region if the name is empty.
func newRegionClient(topo *topology.Topology, regionName string) (*client.Client, error) {
	cfg := terminal.WaitForRestarts(client.Config{HTTP: trust.NewUnproxiedClient(topo)})
	for _, r := range topo.Regions {
		if regionName == "" || r.Name == regionName {
			cfg.Addresses = append(cfg.Addresses, "http://"+r.HTTP)
		}
	}
	return client.New(cfg)
}

// submitErasures submits each erasure request, and prints and returns the erasure IDs. Keys pinned to a region for data
// residency are sent only to that region (I11).
//
// If all requests were accepted, but the replication of one was not confirmed, it returns the IDs together with
// client.ErrNotAcknowledged.
func submitErasures(ctx context.Context, out io.Writer, topo *topology.Topology, all []erasureRequest) (ids []string, notAcknowledged error) {
	for i, o := range all {
		regions, err := newRegionClient(topo, o.pinnedRegion)
		if err != nil {
			return nil, err
		}
		id, err := regions.Erase(ctx, o.Subject)
		if id == "" {
			return nil, fmt.Errorf("order %d of %d has failed; repeat the command, which does no harm: %w", i+1, len(all), err)
		}
		fmt.Fprintf(out, "erasure %s is ordered: %s\n", id, o)
		if ids = append(ids, id); err != nil {
			notAcknowledged = fmt.Errorf("erasure %s: %w", id, err)
		}
	}
	return ids, notAcknowledged
}

// previewErasures prints how many records and handles (unique names) each request would erase.
func previewErasures(ctx context.Context, c *cli.Command, topo *topology.Topology, all []erasureRequest) error {
	found := make([]client.Matched, len(all))
	for i, o := range all {
		regions, err := newRegionClient(topo, o.pinnedRegion)
		if err == nil {
			found[i], err = regions.PreviewErasure(ctx, o.Subject)
		}
		if err != nil {
			return fmt.Errorf("the dry run has failed, and nothing was erased: %w", err)
		}
		printMatchCounts(program.ProgressWriter(c), o.String()+" would match", region.ErasureMatchCounts(found[i]))
	}
	return program.PrintResult(c, found, func(out io.Writer) { fmt.Fprintln(out, "dry run: nothing was erased") })
}

func printMatchCounts(out io.Writer, linePrefix string, m region.ErasureMatchCounts) {
	if m.More {
		linePrefix += " at least"
	}
	fmt.Fprintln(out, linePrefix, pluralize(m.Records, "record", "records"), "and", pluralize(m.Handles, "handle", "handles"))
	if warning := m.Warning(); warning != "" {
		fmt.Fprintln(out, "warning:", warning)
	}
}

// showErasures prints the status of each erasure. With --wait, it keeps printing status changes until the erasure is
// done.
func showErasures(ctx context.Context, c *cli.Command, topo *topology.Topology, ids []string) error {
	regions, err := newRegionClient(topo, "")
	if err != nil {
		return err
	}
	found := make([]client.Erasure, len(ids))
	for i, id := range ids {
		show := func(e client.Erasure) {
			if e.Matched = cmp.Or(e.Matched, found[i].Matched); e.Matched != nil && found[i].Matched == nil {
				printMatchCounts(program.ProgressWriter(c), "erasure "+id+" matched", region.ErasureMatchCounts(*e.Matched))
			}
			if line := describeErasure(e); line != describeErasure(found[i]) {
				fmt.Fprintln(program.ProgressWriter(c), line)
			}
			found[i] = e
		}
		if err := watchErasureStatus(ctx, regions, id, c.Bool("wait"), show); err != nil {
			return erasureStatusError(ctx, c, ids[i:], err)
		}
	}
	return program.PrintResult(c, found, func(io.Writer) {})
}

// watchErasureStatus calls show with the status of the given erasure. If wait is true, it calls show again for each update
// until the erasure is done. It fails if no region responds to the first request, but retries during later outages.
func watchErasureStatus(ctx context.Context, regions *client.Client, id string, wait bool, show func(client.Erasure)) error {
	e, err := regions.Erasure(ctx, id)
	if err != nil {
		return err
	}
	if show(e); !wait || e.Done {
		return nil
	}
	return regions.AwaitErasure(ctx, id, show)
}

func describeErasure(e client.Erasure) string {
	switch {
	case e.Done:
		return fmt.Sprintf("erasure %s is done", e.ID)
	case len(e.WaitsFor) == 0:
		return fmt.Sprintf("erasure %s: %s", e.ID, e.Detail)
	}
	return fmt.Sprintf("erasure %s waits for %s: %s", e.ID, strings.Join(e.WaitsFor, ", "), e.Detail)
}

// erasureStatusError explains why an erasure's status could not be read. After Ctrl-C, it says how to resume waiting.
func erasureStatusError(ctx context.Context, c *cli.Command, remaining []string, err error) error {
	again := "pangea erase --wait --id " + strings.Join(remaining, ",")
	if root := c.String("root"); root != "." {
		again += fmt.Sprintf(" --root %q", root)
	}
	switch {
	case ctx.Err() != nil:
		return fmt.Errorf("the erasure goes on without this command; to follow it: %s", again)
	case errors.Is(err, client.ErrNotFound):
		return fmt.Errorf("no region that responds knows the erasure %q: check the id, or order it again", remaining[0])
	}
	return fmt.Errorf("ask about erasure %q: %w", remaining[0], err)
}
