package report

import (
	"github.com/pangea-db/pangea/region"
)

// dataClassDescription describes the consistency model of one data class, what a conflict loses, and why the model was
// chosen.
type dataClassDescription struct {
	name                                      region.Class
	consistencyModel, conflictLoss, rationale string
}

// dataClassDescriptions returns the description of every data class, for docs/ledger.md.
func dataClassDescriptions() []dataClassDescription {
	return []dataClassDescription{
		{
			region.Profile, "last writer wins", "one write",
			"usually has one author, so conflicts are rare, and `/conflicts` keeps the lost write.",
		},
		{
			region.Prefs, "last writer wins, per field", "one write to the same field. With different fields",
			"lets two devices change different settings, of which a profile would lose one.",
		},
		{
			region.Counter, "PN-Counter", "nothing",
			"needs no coordination, because increments commute. It cannot enforce a lower bound.",
		},
		{
			region.Tags, "add-wins set", "a concurrent removal, never an addition",
			"prefers the addition, because users notice an unwanted member sooner than a missing one.",
		},
		{
			region.Text, "sequence CRDT", "nothing",
			"keeps both edits without locks, even if they rewrite the same sentence.",
		},
		{
			region.Stock, "bounded counter with escrow", "no unit; a partition can refuse a buyer",
			"sells locally from each region's share, where a counter would oversell. A destroyed region's share is frozen, so a lost sale is not repeated.",
		},
		{
			region.Handle, "linearizable", "nothing; the second claim fails",
			"waits for its owner and a second region, because two claims cannot be merged. Names are claimed rarely.",
		},
	}
}
