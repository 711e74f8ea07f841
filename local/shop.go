package local

import (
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

	"github.com/pangea-db/pangea/internal/program"
	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/local/stack"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/region/trust"
)

// stockWithin bounds a request about stock. It is longer than a region takes to refuse one.
const stockWithin = 15 * time.Second

// shop asks regions about stock, each at its own address.
type shop struct {
	topo   *topology.Topology
	via    *http.Client
	notes  io.Writer
	passed map[string]bool // regions that have failed, and are asked again only if no other can answer
}

// stockRow is a stock as one region knows it.
type stockRow struct {
	Key      string           `json:"key"`
	Left     int64            `json:"left"`
	Frozen   int64            `json:"frozen"`
	Shares   map[string]int64 `json:"shares"`
	FrozenIn map[string]int64 `json:"frozen_in"`
	Region   string           `json:"region"`
}

func newShop(topo *topology.Topology, notes io.Writer) *shop {
	return &shop{topo: topo, via: trust.Direct(topo), notes: notes, passed: map[string]bool{}}
}

// regionsOf returns the regions that may be sent a key (I11). The first one releases it.
func (s *shop) regionsOf(key string) []string {
	if _, home := s.topo.Pins.Find(key); home != "" {
		return []string{home}
	}
	return slices.Sorted(slices.Values(s.topo.Names()))
}

// ask returns the answer of the first region that serves.
func (s *shop) ask(ctx context.Context, regions []string, r request.Request) (answer request.Answer, err error) {
	for i, name := range regions {
		last := i == len(regions)-1
		if s.passed[name] && !last {
			continue
		}
		patient, cancel := context.WithTimeout(ctx, stockWithin)
		answer, err = request.Ask(patient, s.via, s.topo.URLs()[name], r)
		if cancel(); err == nil {
			break
		}
		p, answered := errors.AsType[*request.Problem](err)
		if err = fmt.Errorf("%s: %w", name, err); last || ctx.Err() != nil || answered && p.Status < 500 {
			break
		}
		s.passed[name] = true
		fmt.Fprintf(s.notes, "%v; asking the next region\n", err)
	}
	return answer, err
}

func (s *shop) read(ctx context.Context, regions []string, key string) (stockRow, error) {
	a, err := s.ask(ctx, regions, request.Read("stock", key))
	return stockRow{key, a.Left, a.Frozen, a.Shares, a.FrozenIn, a.Region}, err
}

// frozen returns the stocks that have frozen pieces. With an error it returns those that it has found.
func (s *shop) frozen(ctx context.Context) ([]stockRow, error) {
	found := map[string]stockRow{}
	err := s.list(ctx, "", found)
	for _, prefix := range slices.Sorted(maps.Keys(s.topo.Pins.Overlapping(""))) {
		err = errors.Join(err, s.list(ctx, prefix, found))
	}
	rows := make([]stockRow, 0, len(found))
	for _, key := range slices.Sorted(maps.Keys(found)) {
		rows = append(rows, found[key])
	}
	return rows, err
}

// list adds the stocks under a prefix that have frozen pieces.
func (s *shop) list(ctx context.Context, prefix string, found map[string]stockRow) error {
	for rest := (request.Range{Prefix: prefix, PageSize: 1000}); ; {
		regions := s.regionsOf(prefix)
		if home := s.regionsOf(rest.After); len(home) == 1 {
			regions = home
		}
		page, err := s.ask(ctx, regions, request.List("stock", rest))
		var rows []stockRow
		if err == nil {
			err = json.Unmarshal(page.Items, &rows)
		}
		for _, row := range rows {
			if row.Region = page.Region; row.Frozen > 0 {
				found[row.Key] = row
			}
		}
		if rest.After = page.Next; err != nil || page.Next == "" {
			return err
		}
	}
}

func showStocks(ctx context.Context, c *cli.Command, s *stack.Stack) (err error) {
	shop, rows := newShop(s.Topology(), program.Notes(c)), []stockRow{}
	for _, key := range c.Args().Slice() {
		row, err := shop.read(ctx, shop.regionsOf(key), key)
		if err != nil {
			return fmt.Errorf("read the stock %.80q: %w", key, err)
		}
		rows = append(rows, row)
	}
	if !c.Args().Present() {
		if rows, err = shop.frozen(ctx); err != nil {
			err = fmt.Errorf("the list may lack stocks: %w", err)
		}
	}
	return errors.Join(err, program.Show(c, rows, func(w io.Writer) {
		if len(rows) > 0 {
			writeStocks(w, rows)
		} else if err == nil {
			fmt.Fprintln(w, "no stock has frozen pieces")
		}
	}))
}

func writeStocks(w io.Writer, rows []stockRow) {
	t := table.NewWriter()
	t.SetStyle(table.StyleLight)
	t.AppendHeader(table.Row{"key", "left", "on sale", "frozen", "as known to"})
	for _, r := range rows {
		t.AppendRow(table.Row{r.Key, r.Left, byRegion(r.Shares), byRegion(r.FrozenIn), r.Region})
	}
	fmt.Fprintln(w, t.Render())
	if slices.ContainsFunc(rows, func(r stockRow) bool { return r.Frozen > 0 }) {
		fmt.Fprintln(w, "Count how many of the frozen pieces are really there, and then: pangea stock release KEY N")
	}
}

// byRegion lists pieces as in "eu 2, us 3".
func byRegion(pieces map[string]int64) string {
	if len(pieces) == 0 {
		return "-"
	}
	var parts []string
	for _, name := range slices.Sorted(maps.Keys(pieces)) {
		parts = append(parts, fmt.Sprint(name, " ", pieces[name]))
	}
	return strings.Join(parts, ", ")
}
