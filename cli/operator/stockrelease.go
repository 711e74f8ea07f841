package operator

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"sync"

	"github.com/urfave/cli/v3"
	"golang.org/x/sync/errgroup"

	"github.com/pangea-db/pangea/cli/program"
	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/region/trust"
)

// concurrentReleases is how many releases are sent at once, so that they share commits and round trips.
const concurrentReleases = 16

// releaseTotals is the result of `pangea stock release --all`.
type releaseTotals struct {
	mu     sync.Mutex
	Stocks int   `json:"stocks"`
	Units  int64 `json:"released"`
}

// releaseAllStocks puts all frozen units on sale, one page of stocks at a time. It is safe to repeat, because a released
// stock has no frozen units.
func releaseAllStocks(ctx context.Context, c *cli.Command, topo *topology.Topology) error {
	if c.Args().Present() {
		return errors.New("give either --all, or a key and a number")
	}
	shop, done := newStockClient(topo, program.ProgressWriter(c)), &releaseTotals{}
	transport := &http.Transport{MaxIdleConnsPerHost: concurrentReleases} // A connection for each stock would exhaust the ports.
	defer transport.CloseIdleConnections()
	shop.client = trust.NewCLIAccess(topo).Client(transport)
	if !c.Bool("ignore-lost-writes") {
		for _, name := range topo.RegionNames() {
			if err := checkNoLostWrites(ctx, shop.client, topo.URLs()[name]); err != nil {
				return fmt.Errorf("nothing was released: %s: %w", name, err)
			}
		}
	}
	err := shop.visitFrozenStocks(ctx, func(page []stockRow) error { return shop.releasePage(ctx, page, done) })
	if err != nil {
		return fmt.Errorf("stopped after %d stocks; remove the cause, and repeat the command: %w", done.Stocks, err)
	}
	return program.PrintResult(c, done, func(w io.Writer) {
		fmt.Fprintf(w, "all frozen units are on sale (units: %d, stocks: %d)\n", done.Units, done.Stocks)
	})
}

// checkNoLostWrites returns an error if the region at url reports lost writes, which may include sales, or does not respond.
func checkNoLostWrites(ctx context.Context, client *http.Client, url string) error {
	ctx, cancel := context.WithTimeout(ctx, stockRequestTimeout)
	defer cancel()
	var status region.Status
	if err := request.GetJSON(ctx, client, url, "/status", &status); err != nil {
		return err
	}
	for _, p := range status.Problems {
		if p.Kind == "lost-writes" {
			return fmt.Errorf("%s; release each stock with lost sales by its key, and then add --ignore-lost-writes", p.Detail)
		}
	}
	return nil
}

// releasePage releases all frozen units of the given stocks, and adds them to done. It stops at the first error.
func (s *stockClient) releasePage(ctx context.Context, page []stockRow, done *releaseTotals) error {
	releases, ctx := errgroup.WithContext(ctx)
	releases.SetLimit(concurrentReleases)
	for _, row := range page {
		releases.Go(func() error {
			releaser := s.regionsForKey(row.Key)[:1]
			if row.ReportingRegion != releaser[0] { // Another region may know of fewer units, and the rest would be dropped.
				return fmt.Errorf("%s releases %q, but did not list it", releaser[0], row.Key)
			}
			if _, err := s.send(ctx, releaser, request.ReleaseFrozenStock(row.Key, row.FrozenUnits)); err != nil {
				return fmt.Errorf("release %q: %w", row.Key, err)
			}
			done.mu.Lock()
			defer done.mu.Unlock()
			done.Stocks++
			done.Units += row.FrozenUnits
			return nil
		})
	}
	return releases.Wait()
}
