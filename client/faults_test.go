package client_test

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/http/httptest"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pangea-db/pangea/chaos/links"
	"github.com/pangea-db/pangea/client"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

func TestMain(m *testing.M) { regiontest.Main(m) }

// The example's handler is used by ten visitors while the connections to the nearest region break, it remains down, and
// comes back. Each visit succeeds, and none shows its visitor less than the one before. Only
// those that were under way at the loss may not be counted: one of each visitor.
func TestExample_SurvivesTheLossOfARegion(t *testing.T) {
	w := regiontest.New(t, regiontest.Options{})
	address := func(region string) string { return "http://" + w.Topology.Address("us", region, topology.HTTP) }
	c, err := client.New(client.Config{Addresses: []string{address("eu"), address("us"), address("ap")}, Ack: client.Peer, Timeout: 3 * time.Second})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	site := httptest.NewServer(visits(c))
	defer site.Close()

	ctx, leave := context.WithCancel(t.Context())
	defer leave()
	var counted atomic.Int64
	const visitors = 10
	var visiting sync.WaitGroup
	for range visitors {
		visiting.Go(func() { visit(ctx, t, site.URL, &counted) })
	}
	more := func() {
		t.Helper()
		until := counted.Load() + 200
		regiontest.Eventually(t, time.Minute, func() string {
			if n := counted.Load(); n < until {
				return fmt.Sprintf("%d visits succeeded, want %d", n, until)
			}
			return ""
		})
	}
	more()
	w.CutLink(t, "us", "eu", links.BothWays, links.Refuse)
	w.Stop(t, "eu")
	more()
	w.Heal(t, "us", "eu")
	w.Start(t, "eu")
	more()
	leave()
	visiting.Wait()
	regiontest.Eventually(t, time.Minute, func() string { // the nearest region may not have the last ones yet
		user, err := c.Session("")
		if err != nil {
			return err.Error()
		}
		n, err := user.Counter(t.Context(), "visits")
		if err != nil || n < counted.Load()-visitors || n > counted.Load() {
			return fmt.Sprintf("%d visits succeeded, and %d are counted (%v)", counted.Load(), n, err)
		}
		t.Logf("%d visits succeeded, %d are counted", counted.Load(), n)
		return ""
	})
}

// visit comes again and again as one visitor, and counts each visit that succeeds.
func visit(ctx context.Context, t *testing.T, site string, counted *atomic.Int64) {
	jar, err := cookiejar.New(nil)
	if err != nil {
		t.Error(err)
		return
	}
	browser := &http.Client{Jar: jar}
	for shown := int64(0); ctx.Err() == nil; counted.Add(1) {
		resp, err := browser.Get(site)
		if err != nil {
			t.Error(err)
			return
		}
		body, _ := io.ReadAll(resp.Body)
		resp.Body.Close()
		n, err := strconv.ParseInt(strings.TrimSpace(string(body)), 10, 64)
		if err != nil || resp.StatusCode != http.StatusOK || n < shown {
			t.Errorf("%s %q after %d was shown", resp.Status, body, shown)
			return
		}
		shown = n
	}
}
