package audit

import (
	"strings"
	"testing"

	"github.com/pangea-db/pangea/region"
)

func TestStock_ChecksBalance(t *testing.T) {
	for name, c := range map[string]struct {
		added, taken UnitsByOutcome
		left, frozen int64
		broken       string
		counted      int64
	}{
		"all adds up":                    {added: UnitsByOutcome{Durable: 9}, taken: UnitsByOutcome{Durable: 4, Refused: 7}, left: 5},
		"one too many":                   {added: UnitsByOutcome{Durable: 9}, taken: UnitsByOutcome{Durable: 4}, left: 6, broken: "appears"},
		"one too many, frozen":           {added: UnitsByOutcome{Durable: 9}, taken: UnitsByOutcome{Durable: 4}, left: 6, frozen: 1, broken: "appears"},
		"one too few":                    {added: UnitsByOutcome{Durable: 9}, taken: UnitsByOutcome{Durable: 4, Refused: 1}, left: 4, broken: "vanishes"},
		"an unknown take counts":         {added: UnitsByOutcome{Durable: 9}, taken: UnitsByOutcome{Unknown: 4}, left: 5},
		"an unknown take does not":       {added: UnitsByOutcome{Durable: 9}, taken: UnitsByOutcome{Unknown: 4}, left: 9, frozen: 6, counted: 2},
		"an unknown add counts":          {added: UnitsByOutcome{Unknown: 9}, taken: UnitsByOutcome{Durable: 4}, left: 5, frozen: 5},
		"an add is lost with disks":      {added: UnitsByOutcome{Durable: 2, AckedButLosable: 9}, left: 2, frozen: 1, counted: 1},
		"a lost sale is frozen":          {added: UnitsByOutcome{Durable: 9}, taken: UnitsByOutcome{AckedButLosable: 2}, left: 9, frozen: 3, counted: 1},
		"a lost sale is on sale again":   {added: UnitsByOutcome{Durable: 9}, taken: UnitsByOutcome{AckedButLosable: 2}, left: 9, frozen: 1, broken: "appears"},
		"more is sold than was ever had": {added: UnitsByOutcome{Durable: 2, Unknown: 1, Refused: 5}, taken: UnitsByOutcome{Durable: 2, AckedButLosable: 2}, broken: "I18"},
	} {
		a := &StockChecker{}
		for f, by := range c.added {
			a.BeginWrite(true, by)(WriteOutcome(f))
		}
		for f, by := range c.taken {
			a.BeginWrite(false, by)(WriteOutcome(f))
		}
		l := region.StockLevel{UnsoldUnits: c.left, FrozenUnits: c.frozen}
		if err := a.CheckBalance(l); !breaksPromise(err, c.broken) || a.ReleasableUnits(l) != c.counted {
			t.Errorf("%s: got %v and %d releasable, want %q and %d", name, err, a.ReleasableUnits(l), c.broken, c.counted)
		}
		a.MayOversell.Store(c.broken != "vanishes")
		a.MayLoseUnits = c.broken == "vanishes"
		if err := a.CheckBalance(l); err != nil {
			t.Errorf("%s: a permitted anomaly is reported: %v", name, err)
		}
	}
}

func breaksPromise(err error, words string) bool {
	return (err == nil) == (words == "") && (err == nil || strings.Contains(err.(*GuaranteeViolation).Promise, words))
}

func TestStockAndErasure_EachRuleFails(t *testing.T) {
	s := &StockChecker{}
	s.BeginWrite(false, 1)(Durable)
	s.BeginWrite(true, 1)(Durable) // a later addition does not make up for the sale
	frozen := func(in map[string]int64) error {
		return s.CheckFrozenUnits(StockLevel{StockLevel: region.StockLevel{FrozenUnits: 2}, FrozenByRegion: in}, func(name string) bool { return name == "eu" })
	}
	for promise, errs := range map[string][]error{
		"":             {frozen(map[string]int64{"eu": 2}), s.CheckLevelAfterRelease(region.StockLevel{UnsoldUnits: 2}, 2), CheckSoldOut("a", 2, UnitsByOutcome{Durable: 1, Unknown: 3}, 0), ErasureFindings{}.Check()},
		"I18":          {s.CheckBalance(region.StockLevel{})},
		"harmed":       {frozen(map[string]int64{"us": 2})},
		"attributed":   {frozen(nil)},
		"a release":    {s.CheckLevelAfterRelease(region.StockLevel{UnsoldUnits: 1}, 2), s.CheckLevelAfterRelease(region.StockLevel{UnsoldUnits: 2, FrozenUnits: 1}, 2)},
		"sold, once":   {CheckSoldOut("a", 2, UnitsByOutcome{AckedButLosable: 3}, 0), CheckSoldOut("a", 2, UnitsByOutcome{Durable: 1}, 0), CheckSoldOut("a", 2, UnitsByOutcome{Durable: 2}, 1)},
		"is not lost":  {ErasureFindings{LostID: "x"}.Check()},
		"erasure ends": {ErasureFindings{Overdue: "x"}.Check()},
		"I17":          {ErasureFindings{Traces: []string{"x"}}.Check()},
		"nothing else": {ErasureFindings{Missing: []string{"x"}}.Check()},
	} {
		for i, err := range errs {
			if !breaksPromise(err, promise) {
				t.Errorf("%q, case %d: got %v", promise, i, err)
			}
		}
	}
}
