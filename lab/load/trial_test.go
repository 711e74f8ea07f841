package load

import (
	"context"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/pangea-db/pangea/lab/meter"
	"github.com/pangea-db/pangea/region/topology"
)

func TestProbe_CountsFailuresByOutcomeAndOperation(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodGet {
			w.WriteHeader(http.StatusServiceUnavailable)
		} else {
			w.WriteHeader(http.StatusGatewayTimeout)
		}
	}))
	defer server.Close()
	world := &topology.Topology{Regions: []topology.Region{{Name: "us", HTTP: server.Listener.Addr().String()}}}
	trial := &Trial{Load: Load{Duration: time.Second}}
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Second)
	defer cancel()
	if err := trial.probeLatency(ctx, world, meter.New(world, noProcesses{}, time.Second, nil)); err != nil {
		t.Fatal(err)
	}
	reads, writes := trial.ProbeErrors["unavailable reads"], trial.ProbeErrors["unanswered writes"]
	if reads == 0 || writes == 0 || trial.Failed != reads+writes {
		t.Errorf("%d operations failed, with the errors %v", trial.Failed, trial.ProbeErrors)
	}
}

type noProcesses struct{ meter.ProcessSet }

func (noProcesses) ProcessNames() []string { return nil }
