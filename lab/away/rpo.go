package away

import (
	"cmp"
	"fmt"
	"net/http"
	"time"

	"github.com/pangea-db/pangea/gen/audit"
	"github.com/pangea-db/pangea/gen/history"
	"github.com/pangea-db/pangea/gen/measure"
	"github.com/pangea-db/pangea/gen/workload"
	"github.com/pangea-db/pangea/lab/experiment"
	"github.com/pangea-db/pangea/lab/report"
	"github.com/pangea-db/pangea/lab/trend"
)

// WriteKind classifies a write by its class and acknowledgement level.
type Kind struct {
	Class workload.Class
	Ack   string // value of the X-Ack header
}

// Values of X-Ack: the write must be stored by the accepting region only, or by a peer as well.
const local, peer = "local", "peer"

// MarshalText writes the kind as "tags local".
func (k Kind) MarshalText() ([]byte, error) { return []byte(k.Class.String() + " " + k.Ack), nil }

func kindOf(r *history.Record) Kind {
	if r.Class == workload.Handle { // a write to a handle always waits for a peer
		return Kind{r.Class, peer}
	}
	return Kind{r.Class, cmp.Or(r.Ack, local)}
}

// kinds returns the kinds of writes whose losses are counted separately.
func kinds() (all []Kind) {
	for _, class := range workload.Usual() {
		all = append(all, Kind{class, local}, Kind{class, peer})
	}
	return append(all, Kind{workload.Handle, peer})
}

// Acks counts the writes that a region acknowledged before it failed, and how many were lost. The age of the oldest
// lost write at the time of the failure is the measured recovery point (RPO).
type Acks struct {
	Given int           `json:"given"`
	Gone  int           `json:"gone"`
	Age   time.Duration `json:"age_ns"`
}

func (a Acks) join(b Acks) Acks { return Acks{a.Given + b.Given, a.Gone + b.Gone, max(a.Age, b.Age)} }

func (a Acks) String() string {
	if a.Gone == 0 {
		return fmt.Sprintf("0 of %d lost", a.Given)
	}
	return fmt.Sprintf("%d of %d lost, the oldest %.0f ms old", a.Gone, a.Given, a.ms())
}

func (a Acks) ms() float64 { return 1000 * a.Age.Seconds() }

// countAcks counts the acknowledged and the lost writes of each failed region, and sets f.Unchecked.
func (f *Losses) count(h *history.History, gone []audit.LostWrite) {
	type kept struct {
		round  int
		class  workload.Class
		region string
	}
	all := map[kept]bool{}
	for i := range h.Records {
		r := &h.Records[i]
		if r.Kind == workload.Read || r.Kind == workload.Remove || r.Outcome != measure.OK || r.Status == http.StatusConflict {
			continue
		}
		round := f.add(h, r, Acks{Given: 1})
		if kindOf(r).Ack == peer {
			all[kept{round, r.Class, r.By}] = true
		}
	}
	for _, g := range gone {
		f.add(h, &g.Record, Acks{Gone: 1, Age: g.Age})
	}
	f.Unchecked = len(f.Rounds)*len(h.Ledgers)*(len(workload.Usual())+1) - len(all)
}

// addAcks returns the round of the write r. It adds a to the totals if that round's failed region acknowledged r before
// the fault.
func (f *Losses) add(h *history.History, r *history.Record, a Acks) (round int) {
	at := h.Started.Add(time.Duration(r.End))
	for round = len(f.Rounds) - 1; round > 0 && at.Before(f.Rounds[round].Begun); {
		round--
	}
	if x := &f.Rounds[round]; r.By == x.Region && !at.After(x.Lost) {
		x.Acks, f.Acks[kindOf(r)] = x.Acks.join(a), f.Acks[kindOf(r)].join(a)
	}
	return round
}

func lossRecord(findings []*Losses) *report.Record {
	r := &report.Record{
		Title: "A region is lost, and comes back",
		Description: "At random moments a random region is killed (its disk stays) or destroyed (database, log and all), under load by the routers and 100 writes/s to each region, half of them with X-Ack: local and half with X-Ack: peer. " +
			"Some seconds later it is started again; when it serves, the load ends, and the digests of all regions are compared. In the end, the client history of all rounds is compared with what the regions hold. " +
			"Serves and whole: from its start until it serves, and until all regions hold the same. " +
			"Gone: what it had acknowledged before the loss and no region has; the age is that of the oldest at the loss.",
		Figures: findings,
	}
	spread := report.Table{Caption: "Medians, and the least and most.", Header: []string{"fault", "rounds", "serves after s", "whole after s", "gone", "age ms"}}
	classes := report.Table{
		Caption: "What the lost region itself had acknowledged before the loss, in all rounds.",
		Header:  []string{"fault", "class", "X-Ack", "acknowledged", "gone", "age ms"},
	}
	rounds := report.Table{Header: []string{"fault", "round", "region", "at s", "away s", "serves after s", "whole after s", "gone", "age ms", "entries missing"}}
	told := experiment.ToldTable("fault")
	axis := report.Axis{Label: "round"}
	back := report.Chart{Title: "From the start of the lost region until it serves, and until all hold the same", X: axis, Y: report.Axis{Label: "s"}}
	gone := report.Chart{Title: "Age of the oldest acknowledged write that is gone", X: axis, Y: report.Axis{Label: "ms"}}
	for _, f := range findings {
		for i, x := range f.Rounds {
			rounds.Add(f.Fault, i+1, x.Region, seconds(x.At.Seconds(), x.Away.Seconds(), x.Ready.Seconds(), x.Whole.Seconds()), x.Acks.Gone, fmt.Sprintf("%.0f", x.Acks.ms()), x.Entries.Missing)
		}
		for _, k := range kinds() {
			a := f.Acks[k]
			classes.Add(f.Fault, k.Class, k.Ack, a.Given, a.Gone, fmt.Sprintf("%.0f", a.ms()))
		}
		spread.Add(f.Fault, len(f.Rounds), trend.SummariseBy(f.Rounds, ready).FormatRange("%.1f"), trend.SummariseBy(f.Rounds, whole).FormatRange("%.1f"), trend.SummariseBy(f.Rounds, lost).FormatRange("%.0f"), trend.SummariseBy(f.Rounds, age).FormatRange("%.0f"))
		back.Curves = append(back.Curves, f.curve(" serves", ready), f.curve(" whole", whole))
		gone.Curves = append(gone.Curves, f.curve("", age))
		f.Told.AddTo(&told, f.Fault)
		r.Writes += uint64(f.Told.SumProperties("counters", "tags", "registers").Checked)
		f.claim(r.Group(f.Fault + ": "))
	}
	r.Tables, r.Charts = []report.Table{classes, spread, told, rounds}, []report.Chart{back, gone}
	return r
}

func ready(r Round) float64 { return r.Ready.Seconds() }
func whole(r Round) float64 { return r.Whole.Seconds() }
func lost(r Round) float64  { return float64(r.Acks.Gone) }
func age(r Round) float64   { return r.Acks.ms() }

func (f *Losses) curve(what string, of func(Round) float64) report.Curve {
	c := report.Curve{Name: f.Fault + what, ShowPoints: true}
	for i, r := range f.Rounds {
		c.Points = append(c.Points, report.XY{X: float64(i + 1), Y: of(r)})
	}
	return c
}

func (f *Losses) claim(of report.ClaimGroup) {
	equal, n, difference := 0, len(f.Rounds), f.Told.Difference
	for _, r := range f.Rounds {
		if difference = cmp.Or(difference, r.Difference); r.Difference == "" {
			equal++
		}
	}
	left := f.Told.SumProperties("counters", "tags", "registers", "handles")
	of.Headline().Claim(left.Violated == 0 && left.Checked > left.Unanswered, "no write acknowledged as durable is missing", "%d violations in %d writes, %d with unknown outcome", left.Violated, left.Checked, left.Unanswered)
	f.claimEntries(of)
	of.Claim(difference == "" && n > 0, "all regions hold the same after each round", "%d of %d; %s", equal, n, cmp.Or(difference, "and in the end"))
	of.Claim(f.Unchecked == 0 && n > 0, "each round had some of every class to miss, from every region", "%d kinds were not there", f.Unchecked)
	of.Claim(f.Told.SelfTestFailure == "", "what there is not is missed: a write of each class, and an increment", "%s", cmp.Or(f.Told.SelfTestFailure, "true"))
	if f.Fault == destroyed {
		var alone Acks
		for _, class := range workload.Usual() {
			alone = alone.join(f.Acks[Kind{class, local}])
		}
		of.Headline().ClaimTiming(alone.Age < recent && alone.Given > 0, "lost unreplicated writes were younger than 1s", "%s", alone)
	}
	for _, k := range kinds() {
		f.claimKind(of.Class(k.Class), k)
	}
}

// claimEntries adds the claims that all regions have the survivors' entries, and that the comparison detects corrupted
// entries.
func (f *Losses) claimEntries(of report.ClaimGroup) {
	var found, planted Entries
	for _, r := range f.Rounds {
		found, planted = found.join(r.Entries), planted.join(r.Planted)
	}
	n := len(f.Rounds)
	of.Claim(found.Missing == 0 && found.Changed == 0 && n > 0, "no entry is missing that a survivor had stored", "%s, in %d rounds", found, n)
	of.Claim(planted.Missing > 0 && planted.Changed > 0 && planted.Changed == planted.Compared,
		"an entry that there is not is missed, and so is another content of one", "%s", planted)
}

// maxRPO limits the age of a locally acknowledged write that may be lost with a region's disks.
const recent = time.Second

// claimKind adds the claim about the recovery point (RPO) for writes of kind k.
func (f *Losses) claimKind(of report.ClaimGroup, k Kind) {
	a, text := f.Acks[k], fmt.Sprintf("RPO of %s, `X-Ack: %s`", k.Class, k.Ack)
	if f.Fault == destroyed && k.Ack == local {
		of.ClaimTiming(a.Given > 0 && a.Age < recent, text, "%s, in %d rounds", a, len(f.Rounds))
		return
	}
	wrong := f.Told.SumProperties(audit.PropertyOf(k.Class)).Violated
	of.Claim(a.Given > 0 && wrong == 0, text, "%s, in %d rounds; %d violations", a, len(f.Rounds), wrong)
}
