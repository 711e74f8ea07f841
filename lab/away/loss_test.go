package away

import (
	"testing"
	"time"

	"github.com/pangea-db/pangea/gen/audit"
	"github.com/pangea-db/pangea/gen/history"
	"github.com/pangea-db/pangea/gen/measure"
	"github.com/pangea-db/pangea/gen/workload"
	"github.com/pangea-db/pangea/internal/testkit/reporttest"
	"github.com/pangea-db/pangea/lab/experiment"
)

// losses are an experiment of which every claim holds.
func losses() *Losses {
	f := &Losses{Fault: destroyed, Rounds: []Round{{Planted: Entries{3, 2, 2}}}, Told: flawless(), Acks: map[Kind]Acks{}}
	for _, k := range kinds() {
		f.Acks[k] = Acks{Given: 2}
	}
	f.Acks[Kind{workload.Tags, local}] = Acks{Given: 2, Gone: 1, Age: 14600 * time.Microsecond}
	return f
}

func TestLoss_Claims(t *testing.T) {
	reporttest.WantBroken(t, lossRecord([]*Losses{losses()}))
	const planted = "destroyed: what there is not is missed: a write of each class, and an increment"
	const entries, madeUp = "destroyed: no entry is missing that a survivor had stored", "destroyed: an entry that there is not is missed, and so is another content of one"
	for _, test := range []struct {
		spoil func(*Losses)
		want  []string
	}{
		{func(f *Losses) { f.Told.Properties[1].Violated = 1 }, []string{"destroyed: no write acknowledged as durable is missing", "destroyed: RPO of tags, `X-Ack: peer`"}},
		{func(f *Losses) { f.Rounds[0].Entries.Missing = 1 }, []string{entries}},
		{func(f *Losses) { f.Rounds[0].Entries.Changed = 1 }, []string{entries}},
		{func(f *Losses) { f.Rounds[0].Planted.Missing = 0 }, []string{madeUp}},
		{func(f *Losses) { f.Rounds[0].Planted.Changed = 1 }, []string{madeUp}},
		{func(f *Losses) { f.Rounds[0].Planted = Entries{Missing: 3} }, []string{madeUp}},
		{func(f *Losses) { f.Rounds[0].Difference = "they differ" }, []string{"destroyed: all regions hold the same after each round"}},
		{func(f *Losses) { f.Told.Difference = "they differ" }, []string{"destroyed: all regions hold the same after each round"}},
		{func(f *Losses) { f.Unchecked = 1 }, []string{"destroyed: each round had some of every class to miss, from every region"}},
		{func(f *Losses) { f.Told.SelfTestFailure = "a lost tag" }, []string{planted}},
		{func(f *Losses) { f.Acks[Kind{workload.Tags, local}] = Acks{2, 1, time.Second} }, []string{"destroyed: lost unreplicated writes were younger than 1s", "destroyed: RPO of tags, `X-Ack: local`"}},
	} {
		f := losses()
		test.spoil(f)
		reporttest.WantBroken(t, lossRecord([]*Losses{f}), test.want...)
	}
}

// Of nothing, no claim holds.
func TestLoss_OfNoRounds(t *testing.T) {
	reporttest.WantAllBroken(t, lossRecord([]*Losses{{Fault: destroyed, Told: &experiment.Judgement{SelfTestFailure: "?"}}}))
}

// A round counts what its region had acknowledged before it was lost, and what is gone of that.
func TestLosses_Count(t *testing.T) {
	begun := time.Now()
	at := func(seconds int) time.Time { return begun.Add(time.Duration(seconds) * time.Second) }
	f := &Losses{Acks: map[Kind]Acks{}, Rounds: []Round{
		{Absence: Absence{Region: "eu", Begun: at(0), Lost: at(5)}},
		{Absence: Absence{Region: "us", Begun: at(10), Lost: at(15)}},
	}}
	of := func(seconds int, by, ack string) history.Record {
		return history.Record{End: int64(seconds) * 1e9, By: by, Ack: ack, Class: workload.Tags, Kind: workload.Add, Outcome: measure.OK}
	}
	f.count(&history.History{
		Header:  history.Header{Started: begun, Ledgers: history.Ledgers{"us": nil, "eu": nil}},
		Records: []history.Record{of(1, "eu", ""), of(2, "eu", peer), of(3, "us", peer), of(6, "eu", ""), of(12, "eu", ""), of(14, "us", local)},
	}, []audit.LostWrite{{Record: of(1, "eu", ""), Age: 4 * time.Second}})
	if first, second := f.Rounds[0].Acks, f.Rounds[1].Acks; first != (Acks{2, 1, 4 * time.Second}) || second != (Acks{Given: 1}) {
		t.Errorf("got %+v and %+v", first, second)
	}
	if alone, both := f.Acks[Kind{workload.Tags, local}], f.Acks[Kind{workload.Tags, peer}]; alone != (Acks{2, 1, 4 * time.Second}) || both != (Acks{Given: 1}) {
		t.Errorf("got %+v and %+v", alone, both)
	}
	if want := 2*2*5 - 2; f.Unchecked != want {
		t.Errorf("%d kinds were not there, want %d", f.Unchecked, want)
	}
}
