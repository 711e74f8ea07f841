package state

import (
	"fmt"
	"math"
	"testing"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

func TestIncrCounter_ResultIsExactBeyondInt64(t *testing.T) {
	up, down := crdt.Share{PN: crdt.PN{P: math.MaxInt64}}, crdt.Share{PN: crdt.PN{N: math.MaxInt64}}
	for _, test := range []struct {
		peers  []crdt.Share
		amount int64
		want   string
	}{
		{[]crdt.Share{up}, -1, "9223372036854775806"},
		{[]crdt.Share{up}, 1, "9223372036854775808"},
		{[]crdt.Share{down}, -1, "-9223372036854775808"},
		{[]crdt.Share{down}, -2, "-9223372036854775809"},
		{[]crdt.Share{up, up}, 2, "18446744073709551616"},
		{[]crdt.Share{up, up, down, down}, 1, "1"},
		{[]crdt.Share{{PN: up.PN, Taken: up.PN}}, 1, "1"},
	} {
		rows, write, shares := NewRows(), region.Write{Op: region.IncrCounter, Key: "k", Amount: test.amount}, crdt.Shares{}
		rows.AddWriteReads(&write)
		for i, share := range test.peers {
			shares[crdt.Origin{Region: fmt.Sprint("peer", i), Epoch: 1}] = share
		}
		rows.Counter["k"].Old, rows.Counter["k"].New = shares, shares
		p := NewPlan(NewTx("us", rows), region.Entry{Origin: crdt.Origin{Region: "us", Epoch: 1}, Seq: 1, FirstOrdinal: 1}, 0, HLC)
		if result, err := p.PlanWrite(&write); err != nil || result.Value != test.want {
			t.Errorf("%v plus %d is %s, %v, want %s", test.peers, test.amount, result.Value, err, test.want)
		}
	}
}
