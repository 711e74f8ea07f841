package api_test

import (
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/testutil"

	"github.com/pangea-db/pangea/region/api"
	"github.com/pangea-db/pangea/region/feed"
	"github.com/pangea-db/pangea/tests/kit/fakeregion"
)

// restless is a region whose database is replaced during each request.
type restless struct {
	*fakeregion.Region
	replacements atomic.Uint64
}

func (r *restless) DatabaseRollbackCount() uint64 { return r.replacements.Add(1) }

// The refusal takes the place of a feed that was about to be sent, and its watcher is released.
func TestChanges_AreRefusedIfTheDatabaseIsReplacedMeanwhile(t *testing.T) {
	m, metrics := fakeregion.New("us"), prometheus.NewRegistry()
	base := listen(t, build(t, m, api.Config{}, func(p *api.Backends) {
		p.Positions, p.Feed = &restless{Region: m}, feed.New(feed.Config{Registerer: metrics})
	}))
	resp, body := ask(t, base, "GET /changes", "")
	want(t, resp, body, http.StatusServiceUnavailable, "not-ready")
	none := "# HELP pangea_feed_watchers Clients that are connected to GET /changes.\n# TYPE pangea_feed_watchers gauge\npangea_feed_watchers 0\n"
	if err := testutil.GatherAndCompare(metrics, strings.NewReader(none), "pangea_feed_watchers"); err != nil {
		t.Error(err)
	}
}
