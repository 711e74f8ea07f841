package operator

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/jedib0t/go-pretty/v6/table"
	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/cli/program"
	"github.com/pangea-db/pangea/cli/terminal"
	"github.com/pangea-db/pangea/client"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/region/trust"
)

// stockRow is one region's view of a stock record: the inventory of one item.
type stockRow struct {
	Key                   string           `json:"key"`
	RemainingUnits        int64            `json:"left"`
	FrozenUnits           int64            `json:"frozen"`
	SellableUnitsByRegion map[string]int64 `json:"shares"`
	FrozenUnitsByRegion   map[string]int64 `json:"frozen_in"`
	ReportingRegion       string           `json:"region"`
}

// regionsForKey returns the regions that may receive requests for key, sorted by name. A key pinned to one region may
// go only there (I11). Only the first region may release frozen stock.
func regionsForKey(topo *topology.Topology, key string) []string {
	if _, home := topo.Pins.Find(key); home != "" {
		return []string{home}
	}
	return slices.Sorted(slices.Values(topo.RegionNames()))
}

// stockReader reads stocks directly from regions.
type stockReader struct {
	*client.Session
	responder string // the region that sent the latest response
}

func (r *stockReader) row(key string, s client.Stock) stockRow {
	return stockRow{key, s.Left, s.Frozen, s.Shares, s.FrozenIn, r.responder}
}

// withStockReader calls read with a reader for the regions that store key. It fails as soon as each of them has failed,
// because operators run this command during outages, and the client would retry until its timeout.
func withStockReader(ctx context.Context, topo *topology.Topology, key string, read func(context.Context, *stockReader) error) error {
	ctx, giveUp := context.WithCancelCause(ctx)
	defer giveUp(nil)
	reader, cfg, healthy := &stockReader{}, client.Config{HTTP: trust.NewUnproxiedClient(topo)}, map[string]string{}
	for _, name := range regionsForKey(topo, key) {
		address := topo.URLs()[name]
		cfg.Addresses, healthy[address] = append(cfg.Addresses, address), name
	}
	cfg.Observe = func(_ context.Context, a client.Attempt) {
		reader.responder = a.Region
		if name, ok := healthy[a.Address]; ok && a.Err != nil {
			if delete(healthy, a.Address); len(healthy) == 0 {
				giveUp(fmt.Errorf("%s: %w", name, a.Err))
			}
		}
	}
	regions, err := client.New(cfg)
	if err != nil {
		return err
	}
	defer regions.Close()
	if reader.Session, err = regions.Session(""); err == nil {
		err = read(ctx, reader)
	}
	return cmp.Or(context.Cause(ctx), err)
}

// listFrozenStocks returns the stocks that have frozen units. On error it also returns those found so far.
func listFrozenStocks(ctx context.Context, topo *topology.Topology) ([]stockRow, error) {
	found := map[string]stockRow{}
	err := collectFrozenStocks(ctx, topo, "", found)
	for _, prefix := range slices.Sorted(maps.Keys(topo.Pins.Overlapping(""))) {
		err = errors.Join(err, collectFrozenStocks(ctx, topo, prefix, found))
	}
	rows := slices.AppendSeq([]stockRow{}, maps.Values(found))
	slices.SortFunc(rows, func(a, b stockRow) int { return cmp.Compare(a.Key, b.Key) })
	return rows, err
}

// collectFrozenStocks adds to found each stock under prefix that has frozen units, except those that are pinned to
// another region than the responding one.
func collectFrozenStocks(ctx context.Context, topo *topology.Topology, prefix string, found map[string]stockRow) error {
	return withStockReader(ctx, topo, prefix, func(ctx context.Context, reader *stockReader) error {
		for record, err := range reader.List(ctx, client.ClassStock, client.Range{Prefix: prefix, PageSize: 1000}) {
			if err != nil && !errors.Is(err, client.ErrPinned) {
				return err
			}
			if record.Frozen > 0 {
				found[record.Key] = reader.row(record.Key, record.Stock)
			}
		}
		return nil
	})
}

func showStocks(ctx context.Context, c *cli.Command, topo *topology.Topology) (err error) {
	var rows []stockRow
	for _, key := range c.Args().Slice() {
		err := withStockReader(ctx, topo, key, func(ctx context.Context, reader *stockReader) error {
			stock, err := reader.Stock(ctx, key)
			rows = append(rows, reader.row(key, stock))
			return err
		})
		if err != nil {
			return fmt.Errorf("read the stock %.80q: %w", key, err)
		}
	}
	if !c.Args().Present() {
		if rows, err = listFrozenStocks(ctx, topo); err != nil {
			err = fmt.Errorf("the list may lack stocks: %w", err)
		}
	}
	return errors.Join(err, program.PrintResult(c, rows, func(w io.Writer) {
		if len(rows) > 0 {
			printStockTable(w, rows)
		} else if err == nil {
			fmt.Fprintln(w, "no stock has frozen units")
		}
	}))
}

func printStockTable(w io.Writer, rows []stockRow) {
	t := terminal.NewTable(w, "key", "left", "on sale", "frozen", "as known to")
	for _, r := range rows {
		t.AppendRow(table.Row{r.Key, r.RemainingUnits, formatUnitsByRegion(r.SellableUnitsByRegion), formatUnitsByRegion(r.FrozenUnitsByRegion), r.ReportingRegion})
	}
	t.Render()
	if slices.ContainsFunc(rows, func(r stockRow) bool { return r.FrozenUnits > 0 }) {
		fmt.Fprintln(w, "Count how many of the frozen units are really there, and then: pangea stock release KEY N")
	}
}

// formatUnitsByRegion formats unit counts per region, as in "eu 2, us 3".
func formatUnitsByRegion(units map[string]int64) string {
	var parts []string
	for _, name := range slices.Sorted(maps.Keys(units)) {
		parts = append(parts, fmt.Sprint(name, " ", units[name]))
	}
	return cmp.Or(strings.Join(parts, ", "), "-")
}
