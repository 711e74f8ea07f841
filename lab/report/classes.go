package report

import (
	"github.com/pangea-db/pangea/region"
)

// dataClassDescription describes the consistency model of one data class, its trade-offs, and why it was chosen.
type dataClassDescription struct {
	name                                               region.Class
	consistencyModel, guarantees, tradeoffs, rationale string
}

// dataClassDescriptions returns the description of every data class, for docs/ledger.md.
func dataClassDescriptions() []dataClassDescription {
	return []dataClassDescription{
		{
			name: region.Profile, consistencyModel: "last writer wins, by a hybrid logical clock",
			guarantees: "a client reads its own writes in its region; all regions converge to one value; a write beats those that its writer had seen, whatever the clocks say",
			tradeoffs:  "all but one of concurrent writes; the losers remain in `/conflicts` and can be restored; for a moment, other regions show the old value",
			rationale: "One person writes a name or a bio, mostly in one place. Concurrent writes are rare, and the lost one is on record. " +
				"Waiting for another region at every save would cost more.",
		},
		{
			name: region.Counter, consistencyModel: "PN-Counter, one pair of sums per region",
			guarantees: "every acknowledged increment counts once in every region, through any partition",
			tradeoffs:  "for a moment, other regions lack new increments; no bound such as \"never below 0\" can be kept",
			rationale: "Increments commute, so regions need no coordination, and writes are local. Last writer wins " +
				"would lose one of two concurrent increments; an owner would add a round trip and gain nothing.",
		},
		{
			name: region.Tags, consistencyModel: "OR-Set, add wins",
			guarantees: "concurrent adds all survive; a removal removes only adds that its client's region had seen",
			tradeoffs:  "a tag that is added and removed concurrently survives, and has to be removed again",
			rationale:  "A user sees an unwanted tag and removes it; a tag that vanished is not noticed until it matters. So the add wins.",
		},
		{
			name: region.Prefs, consistencyModel: "last writer wins, field by field",
			guarantees: "concurrent changes of different fields both survive; the rest as for profiles",
			tradeoffs:  "one of two concurrent writes to the same field, as for profiles",
			rationale:  "Two devices change two settings: a single value would lose one of them. By field, only a race for the same setting is left to the clock.",
		},
		{
			name: region.Text, consistencyModel: "sequence CRDT (FugueMax), per character",
			guarantees: "concurrent insertions all survive, without interleaving; a deletion removes only characters that its writer had seen",
			tradeoffs: "if two people rewrite one sentence concurrently, both versions stay side by side; each edit returns the whole text; a region that starts isolated " +
				"refuses edits until it has synced with a peer",
			rationale: "Two people can edit one note without locks or losses. In a profile, the whole text of one would be lost. The price is a row for each run " +
				"that was typed separately, and deleted characters that are kept until every region has seen the deletion. For texts of one author, a profile is cheaper.",
		},
		{
			name: region.Handle, consistencyModel: "linearizable: one region leads each shard",
			guarantees: "two clients never hold one name, and the loss of one region cannot undo an acknowledged claim",
			tradeoffs:  "the round trip to the owner, and one more until a peer stores the write; when the owner is lost, claims wait for 2 to 3 s; without a quorum they get 503",
			rationale: "Two users of one name cannot be merged: one would lose it after a successful claim. Names are claimed once and read " +
				"often, so the price is rarely paid.",
		},
		{
			name: region.Stock, consistencyModel: "bounded counter: each region sells from its share",
			guarantees: "no more is taken than was added, through any partition; a take is a local commit while its region's escrow share lasts",
			tradeoffs: "a region that is cut off sells only its share, and the others cannot sell that; a take that exceeds the share waits for another region; " +
				"after lost disks or a restore the region's share is frozen until an operator has counted; restoring a whole machine needs `pangea stock freeze`",
			rationale: "A counter sells the last unit once in each region. A handle for each unit never does, but each sale waits for two other regions. " +
				"Shares move before they run out, so nearly all takes are local. They wait at the end of a fast sale, when a transfer of half a share is sold " +
				"before the next one arrives, and after a partition, until the returning region's share has moved.",
		},
	}
}
