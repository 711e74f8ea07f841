package records

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/client"
)

func watchCommand() *cli.Command {
	return &cli.Command{
		Name: "watch", Usage: "print the keys that are written or deleted, until Ctrl-C", ArgsUsage: "[PREFIX...]", Action: action(0, math.MaxInt, (*invocation).watch),
		Flags: []cli.Flag{&cli.StringFlag{Name: "after", Usage: "resume after the change with this version `VECTOR`"}},
	}
}

func (v *invocation) watch(ctx context.Context) error {
	for change, err := range v.session.WatchAfter(ctx, v.String("after"), v.args...) {
		if err != nil {
			return err
		}
		if change.Start {
			v.notef("Watching from now on. Earlier changes may not have been shown.")
			continue
		}
		line := map[string]any{"class": change.Class, "key": change.Key, "version_vector": change.Version}
		if err := cmp.Or(v.out.print(line, "TIME\tCLASS\tKEY", time.Now().Format(time.TimeOnly), string(change.Class), change.Key), v.out.flush()); err != nil {
			return err
		}
	}
	return nil
}

func conflictsCommand() *cli.Command {
	return &cli.Command{
		Name: "conflicts", Usage: "print the writes that lost to a concurrent write", Action: action(0, 0, (*invocation).conflicts),
		Description: "A region keeps only its own lost writes. This command asks every region of topology.yaml, or every --address.",
		Flags:       append(filterFlags(), &cli.StringFlag{Name: "key", Usage: "only this `KEY`", OnlyOnce: true}),
	}
}

func (v *invocation) conflicts(ctx context.Context) (failed error) {
	var shown []string
	for _, address := range v.config.Addresses {
		region, err := v.printConflicts(ctx, address, shown)
		if err != nil {
			failed = errors.Join(failed, fmt.Errorf("the conflicts at %s are missing: %w", address, err))
		} else if !slices.Contains(shown, region) {
			shown = append(shown, region)
		}
	}
	if len(shown) > 0 {
		v.notef("Lost writes of %s: %d.", strings.Join(shown, ", "), v.out.rows)
		if v.String("address") != "" {
			v.notef("Each region keeps only its own. To see those of others, add them to --address.")
		}
	}
	return failed
}

// printConflicts prints the conflicts of the region that responds at address, unless that region is in shown.
func (v *invocation) printConflicts(ctx context.Context, address string, shown []string) (region string, err error) {
	config := v.config
	config.Addresses = []string{address}
	config.Observe = func(_ context.Context, a client.Attempt) { region = a.Region }
	db, err := client.New(config)
	if err != nil {
		return "", err
	}
	defer db.Close()
	session, _ := db.Session("") // Only resuming a session can fail.
	query := client.ConflictQuery{Class: v.class, Key: v.String("key"), Prefix: v.String("prefix")}
	for {
		page, next, err := session.Conflicts(ctx, query)
		if err != nil || slices.Contains(shown, region) {
			return region, err
		}
		for _, c := range page {
			line := map[string]any{
				"region": region, "id": c.ID, "at": c.At, "class": c.Class, "key": c.Key, "field": c.Field,
				"reason": c.Reason, "lost": c.Lost.Value, "won": c.Won.Value,
			}
			err = cmp.Or(err, v.out.print(line, "REGION\tID\tTIME\tCLASS\tKEY\tFIELD\tLOST\tWON", region, c.ID, c.At.Format(time.RFC3339),
				string(c.Class), c.Key, c.Field, shorten(string(c.Lost.Value)), shorten(string(c.Won.Value))))
		}
		if query.Before = next; err != nil || next == "" {
			return region, err
		}
	}
}
