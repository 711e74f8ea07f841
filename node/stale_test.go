package node_test

import (
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/router"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// One router checks health only at its start, and so must learn from a refused write. The other gets no write.
func TestStale_RoutersLeaveAReadOnlyRegion(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us", "eu"}, OwnPostgresRegion: "us", Pins: region.Pins{"us:": "us"}})
	cfg := router.Config{Region: "us", CheckInterval: time.Hour, CheckTimeoutMargin: time.Minute, Log: slog.New(slog.DiscardHandler)}
	writing, reading := routeAs(t, w.Topology, cfg), route(t, w.Topology)
	// check returns "" if the response is a 200 that contains want.
	check := func(url, request, want string) string {
		if status, body := (visitor{}).ask(t, strings.TrimPrefix(url, "http://"), request, ""); status != 200 || !strings.Contains(body, want) {
			return fmt.Sprintf("%s got %d %s, want 200 with %s", request, status, body, want)
		}
		return ""
	}
	post(t, writing+"/counter/us:a/incr", "us")
	w.Exec(t, "us", w.DatabaseName("us"), "alter system set default_transaction_read_only = on")
	w.Exec(t, "us", w.DatabaseName("us"), "select pg_reload_conf()")
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		w.Do(t, "us", "POST", "/counter/direct/incr", "")
		return check(reading, "GET /router/status", `"stale":true`)
	})

	post(t, writing+"/counter/new/incr", "eu")
	for _, url := range []string{writing, reading} {
		for _, request := range []string{"GET /counter/new", "GET /counter?prefix=new"} {
			if problem := check(url, request, `"value":1`); problem != "" {
				t.Error(problem)
			}
		}
	}
	for _, request := range []string{"GET /counter/us:a", "GET /counter?prefix=us:"} {
		regiontest.Eventually(t, regiontest.Timeout, func() string { return check(reading, request, `"value":1`) })
	}
	mixed := `{"op":"counter.incr","key":"us:a"}` + "\n" + `{"op":"profile.put","key":"new","value":1,"if_none_match":"*"}`
	if status, body := (visitor{}).ask(t, strings.TrimPrefix(reading, "http://"), "POST /batch", mixed); !strings.Contains(body, "not-caught-up") {
		t.Errorf("a condition was sent to a stale region without the router's vector: %d %s", status, body)
	}
	w.Stop(t, "eu")
	regiontest.Eventually(t, regiontest.Timeout, func() string { return check(reading, "GET /counter?prefix=new", "") })
}
