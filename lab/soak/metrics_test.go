package soak

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"reflect"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pangea-db/pangea/gen/client"
)

const exposition = `# TYPE pangea_problems_total counter
pangea_problems_total{problem="not-ready"} 15
pangea_problems_total{problem="unavailable"} %[1]d
# TYPE pangea_writer_overload_refusals_total counter
pangea_writer_overload_refusals_total{kind="batches"} 9000
pangea_writer_overload_refusals_total{kind="requests"} %[1]d
# TYPE go_gc_gogc_percent gauge
go_gc_gogc_percent 100
`

// Regions also refuse requests while they start, and while the world is filled.
func TestMetrics_OmitTheCountsBeforeTheLoad(t *testing.T) {
	var refused atomic.Int64
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprintf(w, exposition, refused.Load()) }))
	defer server.Close()
	c, err := client.New(server.URL, 10*time.Second)
	if err != nil {
		t.Fatal(err)
	}
	regions := map[string]*client.Client{"us": c, "eu": c}
	refused.Store(3)
	before := scrapeAll(regions)
	regions["ap"] = c // Its counts before the load are unknown.
	refused.Store(10)
	want := regionMetrics{Problems: map[string]int{"unavailable": 14}, OverloadRefusals: map[string]int{"requests": 14}, GCPercent: 100}
	if got := metricsBetween(before, scrapeAll(regions)); !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
