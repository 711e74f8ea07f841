package local

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"regexp"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/local/stack"
	"github.com/pangea-db/pangea/region/topology"
)

// SandboxCommand returns the command that runs a temporary world for an application's tests.
func SandboxCommand() *cli.Command {
	return &cli.Command{
		Name:  "sandbox",
		Usage: "run a temporary world on free ports, for the tests of an application",
		Description: "Prints one line of JSON when the world is ready: regions has the URLs for clients, address and addresses\n" +
			"those of the routers, and root the folder.\n" +
			"Deletes the world when standard input is closed, or on a signal such as Ctrl-C.",
		Flags: []cli.Flag{
			&cli.StringSliceFlag{Name: "regions", Usage: "the regions' `NAMES`, such as us,eu,ap", Value: []string{"us"}, Config: cli.StringConfig{TrimSpace: true}},
			&cli.StringFlag{Name: "indexes", Usage: "the indexes of topology.yaml, as `JSON`", Value: "{}"},
		},
		Action: runSandbox,
	}
}

func runSandbox(ctx context.Context, c *cli.Command) error {
	if c.Args().Present() {
		return fmt.Errorf("sandbox takes no arguments, and got %q", c.Args().First())
	}
	var indexes map[string]any
	if err := json.Unmarshal([]byte(c.String("indexes")), &indexes); err != nil {
		return fmt.Errorf(`--indexes must be a JSON object such as {"top":{"class":"counter"}}: %w`, err)
	}
	oneLine, _ := json.Marshal(indexes) // This cannot fail for a decoded value.
	world, err := topology.Parse("sandbox", fmt.Appendf(topology.StarterFile(0, c.StringSlice("regions")...), "indexes: %s\n", oneLine))
	if err != nil {
		// A position would refer to a file that the user has not written.
		reason := regexp.MustCompile(`^parse sandbox: (\[\d+:\d+\] )?`).ReplaceAllString(err.Error(), "")
		return fmt.Errorf("check --regions and --indexes: %s", reason)
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() {
		_, _ = io.Copy(io.Discard, c.Root().Reader)
		cancel()
	}()
	ready := false
	err = stack.WithSandbox(ctx, world, func(root string, s *stack.Stack) error {
		ready = true
		routers := map[string]string{}
		for _, r := range s.Topology().Regions {
			routers[r.Name] = "http://" + r.Router
		}
		err := json.NewEncoder(c.Root().Writer).Encode(map[string]any{
			"regions": s.Topology().URLs(), "address": routers[world.Regions[0].Name], "addresses": routers, "root": root,
		})
		if err == nil {
			<-ctx.Done()
		}
		return err
	})
	if !ready && ctx.Err() != nil {
		return errors.New("the sandbox was stopped before it was ready: it runs only while its standard input is open")
	}
	return err
}
