package load

import (
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/tests/kit/tier"
)

// The time that replication takes after a load is counted from this signal.
func TestStart_SignalsTheEndBeforeTheStatistics(t *testing.T) {
	tier.Program(t, "wrk")
	var requests atomic.Int64
	server := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
		if requests.Add(1) == 5 { // The time that wrk needs for its quantiles grows with the longest latency.
			<-time.After(1500 * time.Millisecond)
		}
	}))
	defer server.Close()
	to := topology.Region{Name: "us", HTTP: server.Listener.Addr().String()}
	l, began := Load{Operation: Put, RowsPerRequest: 1, Connections: 1, Rate: 100, Duration: 3 * time.Second}, time.Now()
	sending := l.Start(t.Context(), to, to)
	<-sending.Ended
	ended := time.Now()
	if responses, err := sending.Wait(); err != nil || responses.Writes == 0 {
		t.Errorf("got %+v and error %v", responses, err)
	}
	if ended.Sub(began) < l.Duration || time.Since(ended) < 20*time.Millisecond {
		t.Errorf("a load of %v has ended after %v, and %v before its statistics", l.Duration, ended.Sub(began), time.Since(ended))
	}
}
