package load

import (
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/tests/kit/tier"
)

// The time that replication takes after a load is counted from this signal.
func TestStart_SignalsTheEndOnlyAfterTheLastRequest(t *testing.T) {
	tier.Program(t, "wrk")
	server := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	defer server.Close()
	to := topology.Region{Name: "us", HTTP: server.Listener.Addr().String()}
	l, began := Load{Operation: Put, RowsPerRequest: 1, Connections: 1, Rate: 100, Duration: time.Second}, time.Now()
	sending := l.start(t.Context(), []topology.Region{to, to})
	if <-sending.ended; time.Since(began) < l.Duration {
		t.Errorf("the load has ended after %v, want %v", time.Since(began), l.Duration)
	}
	if responses, err := sending.wait(); err != nil || responses.Writes == 0 {
		t.Errorf("got %+v and error %v", responses, err)
	}
}
