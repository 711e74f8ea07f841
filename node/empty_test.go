package node_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/pangea-db/pangea/chaos/links"
	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/node"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// waitForText waits until the response to a GET contains want.
func waitForText(t *testing.T, base, path, want string) {
	t.Helper()
	client := &http.Client{Transport: &http.Transport{DisableKeepAlives: true}}
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		_, body, _ := request.Request{Method: "GET", Path: path}.Send(t.Context(), client, base)
		if !strings.Contains(string(body), want) {
			return path + " lacks " + want + ": " + string(body)
		}
		return ""
	})
}

// The router has served no request before the loss, so it knows of the account only from its health checks.
func TestEmpty_ARouterAvoidsAReplacementUntilItHasCaughtUp(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us", "eu"}})
	w.OK(t, "us", "PUT", "/profile/account", `"paid"`, "X-Ack", "all", "Prefer", "wait=30")
	router := route(t, w.Topology)
	waitForText(t, router, "/router/status", `"current":"us"`)
	w.Destroy(t, "us")
	w.CutLink(t, "us", "eu", links.BothWays, links.Refuse)
	w.Start(t, "us")
	waitForText(t, router, "/router/status", "began empty")
	waitForText(t, router, "/profile/account", "no-region-ready")
	w.HealAll(t)
	waitForText(t, router, "/router/status", `"current":"us"`)
	waitForText(t, router, "/profile/account", "paid")
}

func TestEmpty_RequirePeerWaitsForOnePeer(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{ManualStart: true, AdjustConfig: func(c *node.Config) { c.RequirePeer = true }})
	w.StartWithoutWaiting(t, "us")
	waitForText(t, w.URL("us", ""), "/readyz", "--require-peer")
	w.StartWithoutWaiting(t, "eu")
	w.WaitReady(t, "us")
}
