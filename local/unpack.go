package local

import (
	"context"
	"errors"
	"path/filepath"
	"slices"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/cli/operator"
	"github.com/pangea-db/pangea/cli/program"
	"github.com/pangea-db/pangea/local/stack"
	"github.com/pangea-db/pangea/region/store"
)

// UnpackCommand returns `pangea unpack`. Of the flags of `pangea region`, it takes those that locate the database.
func UnpackCommand(regionFlags []cli.Flag) *cli.Command {
	names := []string{"region", "topology", "named-hosts", "postgres", "postgres-password-file"}
	return &cli.Command{
		Name:  "unpack",
		Usage: "convert a stopped region's database, so that release 0.4.0 can open it",
		Description: "Once all regions are upgraded, each stores a small prefs record as one row, which 0.4.0 cannot read. To roll\n" +
			"back, stop a region, run `pangea unpack --region NAME`, and start the region with 0.4.0. The others keep serving.\n\n" +
			"It finds the database as `pangea region` does. In a stopped world of `pangea up`, it starts and stops the region's\n" +
			"Postgres. Unpacked records take several times the space. If it is interrupted, repeat it.",
		Flags:  slices.DeleteFunc(regionFlags, func(f cli.Flag) bool { return !slices.Contains(names, f.Names()[0]) }),
		Action: unpack,
	}
}

func unpack(ctx context.Context, c *cli.Command) error {
	if c.String("region") == "" || c.Args().Present() {
		return errors.New("the usage is `pangea unpack --region NAME`")
	}
	return withRegionDatabase(ctx, c, func(dsn string) error {
		cfg := store.Config{DSN: dsn, PasswordFile: c.String("postgres-password-file"), Region: c.String("region")}
		return operator.Unpack(ctx, cfg, c.Root().Writer, c.Root().ErrWriter)
	})
}

// withRegionDatabase calls do with the address of the database that the flags select.
func withRegionDatabase(ctx context.Context, c *cli.Command, do func(dsn string) error) error {
	if dsn := c.String("postgres"); dsn != "" {
		return do(dsn)
	}
	if !c.IsSet("topology") {
		if err := c.Set("topology", filepath.Join(c.String("root"), "topology.yaml")); err != nil {
			return err
		}
	}
	_, self, err := program.LoadRegion(c)
	if err != nil {
		return err
	}
	root, file := filepath.Split(c.String("topology"))
	if file == "topology.yaml" && !self.HasExternalDatabase() && !c.Bool("named-hosts") {
		if s, err := stack.Open(root); err == nil && s.HasData(self.Name) {
			return s.WithStoppedRegion(ctx, self.Name, do)
		}
	}
	return do(self.DSN())
}
