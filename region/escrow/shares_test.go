package escrow

import (
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/pangea-db/pangea/crdt"
)

var us, eu = crdt.Origin{Region: "us", Epoch: 1}, crdt.Origin{Region: "eu", Epoch: 1}

func TestShares_FollowTheSales(t *testing.T) {
	for name, c := range map[string]struct {
		own, other stockShare
		take, asks int64
	}{
		"few sales, a third":         {stockShare{units: 10}, stockShare{units: 30}, 1, 0},
		"few sales, a fifth":         {stockShare{units: 10}, stockShare{units: 50}, 1, 20},
		"one large take":             {stockShare{units: 200, recentSales: 100}, stockShare{units: 300}, 100, 0},
		"the last unit remains":      {stockShare{recentSales: 900}, stockShare{units: 1}, 1, 0},
		"the busy one, equal shares": {stockShare{units: 5000, recentSales: 8992}, stockShare{units: 5000, recentSales: 992}, 1, 4000},
		"the busy one, its part":     {stockShare{units: 8900, recentSales: 8992}, stockShare{units: 1100, recentSales: 992}, 1, 0},
		"the quiet one, its part":    {stockShare{units: 950, recentSales: 992}, stockShare{units: 9050, recentSales: 8992}, 1, 0},
		"the quiet one, too little":  {stockShare{units: 500, recentSales: 992}, stockShare{units: 9500, recentSales: 8992}, 1, 500},
		"the quiet one, nothing":     {stockShare{}, stockShare{units: 20, recentSales: 8992}, 1, 1},
		"the greatest totals":        {stockShare{recentSales: 1 << 52}, stockShare{units: 1 << 52, recentSales: 1 << 52}, 1e12, 1 << 51},
	} {
		asks := int64(0)
		if c.other.sellsOutLaterThan(c.own, c.take) {
			asks = c.other.surplusUnits(c.own, c.take)
		}
		if asks != c.asks {
			t.Errorf("%s: asks for %d units, want %d", name, asks, c.asks)
		}
		if c.own.units, c.other.units = c.own.units+asks, c.other.units-asks; asks > 1 && c.own.sellsOutLaterThan(c.other, c.take) {
			t.Errorf("%s: the donor asks for units back", name)
		}
	}
}

func soldSoFar(n int64) *stockShares {
	stock := crdt.Stock{{Till: us, Move: crdt.Taken, Log: us}: n, {Till: eu, Move: crdt.Taken, Log: eu}: 2 * n, {Till: eu, Move: crdt.Added, Log: eu}: 9 * n}
	return &stockShares{stock: stock, own: stockShare{account: us}, peers: []stockShare{{account: eu}}}
}

func TestDemand_IsThatOfTheLastSeconds(t *testing.T) {
	var d salesHistory
	for second, want := range []int64{0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 5, 6} {
		s := soldSoFar(int64(100 + second))
		if d.fillRecentSales("lamp", s, time.Unix(int64(second), 0)); s.own.recentSales != want || s.peers[0].recentSales != 2*want {
			t.Errorf("second %d: sold %d and %d, want %d and twice that", second, s.own.recentSales, s.peers[0].recentSales, want)
		}
	}
}

func TestDemand_KeepsTheStocksInUse(t *testing.T) {
	var d salesHistory
	for n := range int64(3 * maxKeysPerCacheGeneration) {
		d.fillRecentSales(strconv.FormatInt(n, 10), soldSoFar(1), time.Time{})
		s := soldSoFar(n)
		if d.fillRecentSales("lamp", s, time.Time{}); s.own.recentSales != n || len(d.youngGeneration)+len(d.oldGeneration) > 2*maxKeysPerCacheGeneration {
			t.Fatalf("after %d stocks: %d sold, and %d are remembered", n, s.own.recentSales, len(d.youngGeneration)+len(d.oldGeneration))
		}
	}
}

func TestDonors_AreAsFewAsKeepHalf(t *testing.T) {
	for lacking, want := range map[int64][]int64{0: nil, 1: {1}, 300: {300}, 400: {300, 100}, 601: {451, 151}, 800: {600, 200}, 1 << 60: {600, 200}} {
		var parts []int64
		for _, part := range chooseDonors(lacking, []stockShare{{units: 600}, {units: 200}}) {
			parts = append(parts, part)
		}
		if !slices.Equal(parts, want) {
			t.Errorf("for %d units the regions are asked for %v, want %v", lacking, parts, want)
		}
	}
}
