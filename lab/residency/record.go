package residency

import (
	"slices"
	"strings"

	"github.com/pangea-db/pangea/lab/report"
)

func buildRecord(f *Finding) *report.Record {
	r := &report.Record{
		Title: "Records that stay in one region",
		Description: "Keys that begin with gdpr: are pinned to eu. Each key and each value has a mark, a text that is nowhere else. Clients sent " +
			"them to every region and router, by every route and with mistakes, and every place of every region was searched for the marks " +
			"after each fault. Two other kinds of marks prove the search: keys that have no home, and pinned ones that eu wrote with a build " +
			"that does not withhold them from its log.",
		RawData: f,
	}
	stages := report.Table{Caption: "The faults, and the marks that were sent during and after each.", Header: []string{"fault", "times", "marks", "writes that eu took", "took s"}}
	for _, s := range f.Stages {
		r.AcknowledgedWrites += uint64(s.Acknowledged)
		stages.Add(s.Name, s.Times, s.Sent, s.Acknowledged, report.Seconds(s.Elapsed))
	}
	places := report.Table{
		Caption: "Marks by the place where they were found. One that is at two regions counts twice.",
		Header:  []string{"place", "pinned, in eu", "pinned, elsewhere", "without a home, elsewhere", "not withheld, elsewhere"},
	}
	for _, p := range f.Locations {
		places.Add(p.Kind, p.PinnedAtHome, p.PinnedElsewhere, p.Replicated, p.LeakedOnPurpose)
	}
	r.Tables = []report.Table{stages, places}
	f.claim(r)
	return r
}

func (f *Finding) claim(r *report.Record) {
	at := map[string]LocationCounts{}
	for _, p := range f.Locations {
		at[p.Kind] = p
	}
	r.AssertionGroup("").InSummary().Assert(r.AcknowledgedWrites > 0 && len(f.Leaks) == 0, "nothing of a pinned record leaves its region", "%d marks elsewhere%s", len(f.Leaks), formatExamples(f.Leaks))
	r.Assert(f.Compared > 0 && len(f.Missing) == 0, "the same search finds all that eu has acknowledged there", "%d of %d are missing%s", len(f.Missing), f.Compared, formatExamples(f.Missing))
	r.Assert(f.Compared > 0 && len(f.Miscounted) == 0, "eu shows every counter as it has acknowledged it", "%d differ%s", len(f.Miscounted), formatExamples(f.Miscounted))
	r.Assert(slices.Contains(f.Donors, home), "a region with empty disks has installed a snapshot of eu", "ap joined those of: %s", strings.Join(f.Donors, ", "))
	r.Assert(min(at[tables].Replicated, at[database].Replicated, at[stream].Replicated, at[link].Replicated) > 0, "it finds keys without a home in tables, files and streams of others, and on links",
		"%d, %d, %d and %d", at[tables].Replicated, at[database].Replicated, at[stream].Replicated, at[link].Replicated)
	r.Assert(min(at[tables].LeakedOnPurpose, at[link].LeakedOnPurpose) > 0, "it finds pinned keys elsewhere once they are not withheld", "%d in tables, %d on links", at[tables].LeakedOnPurpose, at[link].LeakedOnPurpose)
	r.Assert(f.LedgerEvents > 0 && len(f.Unbalanced) == 0, "the ledgers of all regions balance", "%d events%s", f.LedgerEvents, formatExamples(f.Unbalanced))
	r.AssertionGroup("").AssertConverged(f.Difference)
}

// formatExamples formats up to three elements of list, each preceded by "; ".
func formatExamples(list []string) string {
	return strings.Join(append([]string{""}, list[:min(3, len(list))]...), "; ")
}
