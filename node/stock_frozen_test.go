package node_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

func waitFrozenUnits(t *testing.T, w *regiontest.World, units int) {
	t.Helper()
	for _, name := range w.RegionNames() {
		waitResponse(t, w, name, "/metrics", 200, fmt.Sprintf("\npangea_stock_frozen_units %d\n", units))
	}
}

func TestStock_FrozenUnitsAreCountedAcrossPagesAndRestarts(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us"}})
	var lines strings.Builder
	for i := range 1500 {
		fmt.Fprintf(&lines, `{"op":"stock.add","key":"k%d","by":2}`+"\n", i)
	}
	w.OK(t, "us", "POST", "/batch", lines.String())
	w.OK(t, "us", "POST", "/freeze", "")
	waitFrozenUnits(t, w, 3000)
	w.OK(t, "us", "POST", "/release/k7", by(1))
	waitFrozenUnits(t, w, 2998)
	w.Stop(t, "us")
	w.Start(t, "us")
	waitResponse(t, w, "us", "/status", 200, `"warnings":[{"kind":"frozen-stock","detail":"stock is frozen and cannot be sold (units: 2998, stocks: 1499)`)
}
