package escrow

import (
	"context"
	"encoding/json"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pangea-db/pangea/region"
)

// The requests are spelled as on the wire, where released builds read the least number of units from "takes".
func TestGrantTransfer_KeepsUnitsForLocalTakes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := New(Dependencies{Reader: healed{}, Positions: healed{}, CallRegion: func(context.Context, string, string, time.Duration, any, any) error { return nil }}, nil)
		gives := func(body string, least, most int64) {
			t.Helper()
			var q TransferRequest
			var got region.Write
			if err := json.Unmarshal([]byte(body), &q); err != nil {
				t.Fatal(err)
			}
			_, err := r.GrantTransfer(t.Context(), q, func(_ context.Context, w region.Write) (region.Result, error) { got = w; return region.Result{}, nil })
			if err != nil || got.Amount != least || got.Stock.MaxTransfer != most {
				t.Errorf("%s gets %d to %d units, want %d to %d: %v", body, got.Amount, got.Stock.MaxTransfer, least, most, err)
			}
		}
		const (
			background = `{"key":"lamp","till":"eu","most":90}`
			earlier    = `{"key":"lamp","till":"eu","most":90,"urgent":true,"takes":7}`
			later      = `{"key":"lamp","till":"za","most":90,"urgent":true,"takes":7}`
		)
		_ = r.Sell(t.Context(), []region.Write{{Op: region.TakeStock, Key: "lamp", Amount: 500}}, time.Now().Add(time.Second), func() error {
			gives(background, 0, 0)
			gives(earlier, 7, 7)
			gives(later, 0, 0)
			return nil
		})
		gives(background, 0, 90)
		gives(earlier, 7, 90)
		gives(later, 7, 90)
		time.Sleep(2 * transferTimeout)
	})
}
