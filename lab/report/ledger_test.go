package report

import (
	"strings"
	"testing"
)

func TestLedger_IsThatOfTheCommittedRecords(t *testing.T) {
	page, err := RenderSummaryPage("../../docs/results")
	if err != nil {
		t.Fatal(err)
	}
	if string(page) != content(t, "../../docs", "ledger.md") {
		t.Errorf("docs/ledger.md is out of date: run `pangea exp ledger`, which writes\n%s", page)
	}
	if words := len(strings.Fields(string(page))); words > 700 {
		t.Errorf("the ledger has %d words, want at most 700", words)
	}
	for _, name := range []string{"crdt", "stock", "ownership", "loss", "latency"} {
		if !strings.Contains(string(page), "(results/"+name+".md)") {
			t.Errorf("the ledger finds no figure in the record %s", name)
		}
	}
}

func TestLedger_ShowsWhatIsBrokenOrMissing(t *testing.T) {
	r := record("loss", 1)
	r.Tables[0].Rows = [][]string{
		{"killed", "mixed", "tags", "local", "0", "0", "0.0"},
		{"destroyed", "local-only", "tags", "local", "60", "2", "7.5"},
		{"destroyed", "mixed", "tags", "local", "30", "1", "0.5"},
	}
	r.Assert(false, "nothing durable is missing", "1 is")
	const want = "| not measured | [**BROKEN**: 3 of 90, 7.5 ms](results/loss.md) | not measured |"
	if page := string(RenderLedger(r)); !strings.Contains(page, want) || strings.Count(page, "results/") != 1 {
		t.Errorf("want only the figure %q in\n%s", want, page)
	}
}

// The soaks supply most of these writes, and write fewer on a slow machine.
func TestCommittedRecords_HaveFiftyMillionWrites(t *testing.T) {
	records, err := readRecords("../../docs/results")
	if err != nil {
		t.Fatal(err)
	}
	var writes uint64
	for _, r := range records {
		writes += r.AcknowledgedWrites
	}
	if writes < 50e6 {
		t.Errorf("the records have %d acknowledged writes, want at least 50 million", writes)
	}
}
