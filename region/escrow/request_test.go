package escrow

import (
	"context"
	"encoding/json"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// healed is us just after a cut: it has no units and believes that eu has 1,000. eu responds, but its log does not arrive.
type healed struct{}

func (healed) Stock(context.Context, string) (crdt.Stock, error) {
	return crdt.Stock{{Till: eu, Move: crdt.Added, Log: eu}: 1005, {Till: eu, Move: crdt.Given, Other: us, Log: eu}: 5, {Till: us, Move: crdt.Taken, Log: us}: 5}, nil
}

func (healed) EscrowAccounts() region.EscrowAccounts {
	return region.EscrowAccounts{Own: us, LogVerified: true, Peers: []region.PeerAccount{{Name: eu, Epoch: 1, LogVerified: true, Available: true}}}
}

func (healed) WaitApplied(ctx context.Context, _ crdt.Vector) error {
	<-ctx.Done()
	return ctx.Err()
}

func TestSell_OnlyTakesThatMayGetUnitsWait(t *testing.T) {
	for reply, want := range map[string]int{
		`{"given":false,"limit":5}`:  maxExcessQueuedPurchases,
		`{"given":true,"limit":105}`: maxExcessQueuedPurchases + 100,
		`{"given":true}`:             maxExcessQueuedPurchases + 1000, // an older build
	} {
		synctest.Test(t, func(t *testing.T) {
			call := func(_ context.Context, _, _ string, _ time.Duration, _, out any) error {
				return json.Unmarshal([]byte(reply), out)
			}
			r := New(Dependencies{Reader: healed{}, Positions: healed{}, CallRegion: call}, nil)
			var takes sync.WaitGroup
			for range 1200 {
				takes.Go(func() {
					_ = r.Sell(t.Context(), []region.Write{{Op: region.TakeStock, Key: "lamp", Amount: 1}}, time.Now().Add(time.Second), func() error {
						return &region.ShortageError{Key: "lamp", Requested: 1}
					})
				})
				synctest.Wait()
			}
			r.mu.Lock()
			if got := r.queues["lamp"].numPurchases; got != int64(want) || r.numPendingTransfers != 1 {
				t.Errorf("after %s: %d takes wait for %d requests, want %d for one", reply, got, r.numPendingTransfers, want)
			}
			r.mu.Unlock()
			takes.Wait()
			synctest.Sleep(2 * transferTimeout)
			if len(r.queues) > 0 || r.numPendingTransfers > 0 {
				t.Errorf("%d queues and %d requests are left", len(r.queues), r.numPendingTransfers)
			}
		})
	}
}

// threeRegions is healed with a third region, ap, that has the largest share.
type threeRegions struct{ healed }

var ap = crdt.Origin{Region: "ap", Epoch: 1}

func (threeRegions) Stock(context.Context, string) (crdt.Stock, error) {
	return crdt.Stock{{Till: eu, Move: crdt.Added, Log: eu}: 100, {Till: ap, Move: crdt.Added, Log: ap}: 900}, nil
}

func (threeRegions) EscrowAccounts() region.EscrowAccounts {
	return region.EscrowAccounts{Own: us, LogVerified: true, Peers: []region.PeerAccount{{Name: eu, Available: true}, {Name: ap, Available: true}}}
}

func TestSell_AsksAnotherRegionIfOneFails(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var askedOfEU atomic.Int64
		call := func(_ context.Context, to, _ string, _ time.Duration, in, _ any) error {
			if time.Sleep(time.Millisecond); to == "ap" {
				return region.ErrUnavailable
			}
			askedOfEU.Store(in.(TransferRequest).MinUnits)
			return nil
		}
		r := New(Dependencies{Reader: threeRegions{}, Positions: threeRegions{}, CallRegion: call}, nil)
		_ = r.Sell(t.Context(), []region.Write{{Op: region.TakeStock, Key: "lamp", Amount: 80}}, time.Now().Add(time.Second), func() error {
			if n := askedOfEU.Load(); n != 80 {
				t.Errorf("eu was asked for %d units, want 80", n)
			}
			return nil
		})
		time.Sleep(2 * transferTimeout)
	})
}
