package operator

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/jedib0t/go-pretty/v6/table"
	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/cli/program"
	"github.com/pangea-db/pangea/cli/terminal"
	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/region/trust"
)

// stockRequestTimeout bounds one request about a stock (inventory) record. It is longer than the region's own timeout, so that
// the region's error response arrives first.
const stockRequestTimeout = 15 * time.Second

// stockClient sends requests about stock (inventory) records directly to regions, bypassing the routers. Operators
// use it during outages, so unlike package client it tries each region once, and names those that fail (decision 054).
type stockClient struct {
	topo          *topology.Topology
	client        *http.Client
	warnings      io.Writer
	failedRegions map[string]bool // regions whose request failed; they are retried only as the last resort
}

// stockRow is one region's view of a stock record: the inventory of one item.
type stockRow struct {
	Key                   string           `json:"key"`
	RemainingUnits        int64            `json:"left"`
	FrozenUnits           int64            `json:"frozen"`
	SellableUnitsByRegion map[string]int64 `json:"shares"`
	FrozenUnitsByRegion   map[string]int64 `json:"frozen_in"`
	ReportingRegion       string           `json:"region"`
}

func newStockClient(topo *topology.Topology, warnings io.Writer) *stockClient {
	return &stockClient{topo: topo, client: trust.NewUnproxiedClient(topo), warnings: warnings, failedRegions: map[string]bool{}}
}

// regionsForKey returns the regions that may receive requests for key, sorted by name. A key pinned to one region may
// go only there (I11). Only the first region may release frozen stock.
func (s *stockClient) regionsForKey(key string) []string {
	if _, home := s.topo.Pins.Find(key); home != "" {
		return []string{home}
	}
	return slices.Sorted(slices.Values(s.topo.RegionNames()))
}

// send tries the request on each region in turn, until one succeeds or returns a client error (4xx).
func (s *stockClient) send(ctx context.Context, regions []string, r request.Request) (response request.Response, err error) {
	for i, name := range regions {
		last := i == len(regions)-1
		if s.failedRegions[name] && !last {
			continue
		}
		limited, cancel := context.WithTimeout(ctx, stockRequestTimeout)
		response, err = request.Do(limited, s.client, s.topo.URLs()[name], r)
		if cancel(); err == nil {
			break
		}
		p, responded := errors.AsType[*request.Problem](err)
		if err = fmt.Errorf("%s: %w", name, err); last || ctx.Err() != nil || responded && p.Status < 500 {
			break
		}
		s.failedRegions[name] = true
		fmt.Fprintf(s.warnings, "%v; asking the next region\n", err)
	}
	return response, err
}

func (s *stockClient) read(ctx context.Context, regions []string, key string) (stockRow, error) {
	a, err := s.send(ctx, regions, request.Read("stock", key))
	return stockRow{key, a.Left, a.Frozen, a.UnitsByRegion, a.FrozenUnitsByRegion, a.Region}, err
}

// listFrozenStocks returns the stock records that have frozen units: inventory withheld from sale because it may already have
// been sold. On error it also returns the records found so far.
func (s *stockClient) listFrozenStocks(ctx context.Context) ([]stockRow, error) {
	found := map[string]stockRow{}
	err := s.visitFrozenStocks(ctx, func(page []stockRow) error {
		for _, row := range page {
			found[row.Key] = row
		}
		return nil
	})
	rows := slices.AppendSeq([]stockRow{}, maps.Values(found))
	slices.SortFunc(rows, func(a, b stockRow) int { return cmp.Compare(a.Key, b.Key) })
	return rows, err
}

// visitFrozenStocks calls visit with each page of the stocks that have frozen units. A pinned stock may appear twice.
func (s *stockClient) visitFrozenStocks(ctx context.Context, visit func([]stockRow) error) error {
	err := s.visitFrozenStocksUnder(ctx, "", visit)
	for _, prefix := range slices.Sorted(maps.Keys(s.topo.Pins.Overlapping(""))) {
		err = errors.Join(err, s.visitFrozenStocksUnder(ctx, prefix, visit))
	}
	return err
}

func (s *stockClient) visitFrozenStocksUnder(ctx context.Context, prefix string, visit func([]stockRow) error) error {
	for rest := (request.Range{Prefix: prefix, PageSize: 1000}); ; {
		regions := s.regionsForKey(prefix)
		if home := s.regionsForKey(rest.After); len(home) == 1 {
			regions = home
		}
		page, err := s.send(ctx, regions, request.List("stock", rest))
		var rows []stockRow
		if err == nil {
			err = json.Unmarshal(page.Items, &rows)
		}
		for i := range rows {
			rows[i].ReportingRegion = page.Region
		}
		if err == nil {
			err = visit(slices.DeleteFunc(rows, func(r stockRow) bool { return r.FrozenUnits == 0 }))
		}
		if rest.After = page.NextCursor; err != nil || page.NextCursor == "" {
			return err
		}
	}
}

func showStocks(ctx context.Context, c *cli.Command, topo *topology.Topology) (err error) {
	shop, rows := newStockClient(topo, program.ProgressWriter(c)), []stockRow{}
	for _, key := range c.Args().Slice() {
		row, err := shop.read(ctx, shop.regionsForKey(key), key)
		if err != nil {
			return fmt.Errorf("read the stock %.80q: %w", key, err)
		}
		rows = append(rows, row)
	}
	if !c.Args().Present() {
		if rows, err = shop.listFrozenStocks(ctx); err != nil {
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
		fmt.Fprintln(w, "If your own records show that no sale was lost: pangea stock release --all")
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
