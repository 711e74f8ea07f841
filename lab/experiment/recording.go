package experiment

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/gen"
	"github.com/pangea-db/pangea/gen/audit"
	"github.com/pangea-db/pangea/gen/history"
	"github.com/pangea-db/pangea/gen/workload"
	"github.com/pangea-db/pangea/lab/report"
)

// Recording keeps what the clients of a world are told.
type Recording struct{ *gen.Recording }

// Load is the load that experiments put on the routers of all places, at -rate. Its keys begin
// with a name that no other load on the world has.
func (w *World) Load(name, mix string) gen.Config {
	shares, err := workload.ParseMix(mix)
	if err != nil {
		panic(err) // it is a constant
	}
	return gen.Config{
		Workload: workload.Config{Seed: w.Seed(), Keys: 10_000_000, Zipf: 1.1, Mix: shares, Reads: 20, Prefix: fmt.Sprintf("%s-%d-", name, w.Seed())},
		Rate:     w.Float("rate"), Duration: time.Hour, Timeout: 5 * time.Second, // it is stopped before
		Places: gen.Routers(w.Topology), Regions: gen.Regions(w.Topology),
	}
}

// Judged has something done to the world, with loads like this one, and compares all that clients
// were told with what the regions hold then. Nobody else may write meanwhile, unless the world is
// Shared. The folder of the history stays if anything is wrong.
func (w *World) Judged(ctx context.Context, load gen.Config, do func(Recording) error) (j *Judgement, err error) {
	dir := w.History
	if dir == "" {
		if dir, err = os.MkdirTemp("", "pangea-"+w.Name+"-"); err != nil {
			return nil, err
		}
	}
	r, err := gen.Record(dir, load)
	if err != nil {
		return nil, errors.Join(err, os.RemoveAll(dir))
	}
	if err = errors.Join(do(Recording{r}), r.Close()); err == nil {
		j, err = w.judge(ctx, dir)
	}
	if err != nil {
		return nil, fmt.Errorf("%w; the history is in %s", err, dir)
	}
	if j.Difference != "" || j.Err() != nil {
		j.Folder = dir
		return j, nil
	}
	return j, os.RemoveAll(dir)
}

// Send sends a load until its end.
func (r Recording) Send(ctx context.Context, cfg gen.Config) (*gen.Result, error) {
	load, err := gen.New(cfg)
	if err != nil {
		return nil, err
	}
	return r.Run(ctx, load), nil
}

// During sends loads while something is done, and returns what came of them. What is done is
// cancelled if a load cannot be recorded.
func (r Recording) During(ctx context.Context, do func(context.Context) error, loads ...gen.Config) ([]*gen.Result, error) {
	results := make([]*gen.Result, len(loads))
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	var sending errgroup.Group
	for i, cfg := range loads {
		sending.Go(func() (err error) {
			defer stop()
			results[i], err = r.Send(ctx, cfg)
			return err
		})
	}
	err := do(ctx)
	stop()
	return results, errors.Join(sending.Wait(), err)
}

// Judgement is what the history of all loads, and the regions after them, decide.
type Judgement struct {
	audit.Report
	Difference string           `json:"difference"` // between the regions: then nothing else is decided
	Unfound    string           `json:"unfound"`    // what was planted in the history, and not found
	Folder     string           `json:"folder,omitempty"`
	History    *history.History `json:"-"`
}

// judge compares a history with what the regions hold, once they are equal.
func (w *World) judge(ctx context.Context, dir string) (*Judgement, error) {
	h, err := history.Read(dir)
	if err != nil {
		return nil, err
	}
	j := &Judgement{History: h, Difference: w.Difference(ctx)}
	if j.Difference != "" {
		j.Unfound = "not tried"
		return j, ctx.Err()
	}
	for _, name := range w.Topology.Names() {
		if _, recorded := h.Ledgers[name]; !recorded {
			h.Ledgers[name] = nil // it has joined since, with empty books
		}
	}
	w.Say("comparing %d operations with what the regions hold", len(h.Records))
	state, err := audit.Read(ctx, audit.Config{History: h, Regions: gen.Regions(w.Topology), Wait: equalWithin})
	if err != nil {
		return nil, err
	}
	state.Witness = w.Topology.Witness != nil && len(w.Topology.Regions) <= 2
	state.Skew, state.Shared = state.Skew+w.Skew, w.Shared
	if w.Lost != nil {
		state.Lost = func(log crdt.Origin) bool { return w.Lost[log.Region] }
	}
	found, err := audit.Judge(h, state, nil)
	if err != nil {
		return nil, err
	}
	j.Report = *found
	if err := audit.FindsPlanted(h, state); err != nil {
		j.Unfound = err.Error()
	}
	return j, ctx.Err()
}

// Of sums up some properties, by their names. What could not be decided counts as violated.
func (j *Judgement) Of(names ...string) (sum audit.Property) {
	for _, p := range j.Properties {
		for _, name := range names {
			if p.Name == name {
				sum.Checked, sum.Unanswered = sum.Checked+p.Checked, sum.Unanswered+p.Unanswered
				sum.Violated += p.Violated + len(p.Undecided)
			}
		}
	}
	return sum
}

// ClaimTold adds that nothing at all contradicts the clients.
func (j *Judgement) ClaimTold(of report.Subject) {
	var open []string
	for _, p := range j.Properties {
		if p.Checked == 0 || len(p.Undecided) > 0 {
			open = append(open, p.Name)
		}
	}
	found := fmt.Sprintf("%d violations of %d properties in %d operations", j.Violated(), len(j.Properties), j.Operations)
	if j.Folder != "" {
		found += "; the operations that prove them are among the figures, and all of them in " + j.Folder
	}
	if len(open) > 0 {
		found += ", and nothing was decided of: " + strings.Join(open, ", ")
	}
	of.Claim(j.Violated() == 0 && len(open) == 0 && len(j.Properties) > 0, "nothing contradicts what clients were told", "%s", found)
}

// ToldTable begins a table of what judgements decided.
func ToldTable(column string) report.Table {
	return report.Table{
		Caption: "What the history of all operations and the state of the regions after it decide. Unanswered: of what was checked. A client sends no vector along: what it is promised of its own writes and reads is of each region that answered it.",
		Header:  []string{column, "property", "promise", "checked", "unanswered", "undecided", "violated"},
	}
}

// AddTo adds a row for each property to such a table.
func (j *Judgement) AddTo(t *report.Table, of any) {
	for _, p := range j.Properties {
		t.Add(of, p.Name, p.Promise, fmt.Sprintf("%d %s", p.Checked, p.Unit), p.Unanswered, len(p.Undecided), p.Violated)
	}
}
