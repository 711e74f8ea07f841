package load_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pangea-db/pangea/gen/client"
	"github.com/pangea-db/pangea/lab/load"
)

// After 504 the batch may have been written, so it must not be sent again.
func TestSendBatches_RepeatsOnlyARefusedBatch(t *testing.T) {
	t.Parallel()
	for status, wantWrites := range map[int]int{http.StatusServiceUnavailable: 1, http.StatusGatewayTimeout: 0} {
		var failed atomic.Bool
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			if failed.Swap(true) {
				fmt.Fprintln(w, `{"status":200}`)
			} else {
				w.WriteHeader(status)
			}
		}))
		t.Cleanup(server.Close)
		to, err := client.New(server.URL, time.Minute)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(to.Close)
		writes := 0
		err = load.SendBatches(t.Context(), to, 1, 1, func(int) string { return "{}" }, func(n int) { writes += n })
		if writes != wantWrites || (err == nil) != (wantWrites > 0) {
			t.Errorf("after %d: got %d writes and %v, want %d", status, writes, err, wantWrites)
		}
	}
}
