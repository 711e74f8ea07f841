package node_test

import (
	"encoding/json"
	"io"
	"net/url"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/node"
	"github.com/pangea-db/pangea/region/trust"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
	"github.com/pangea-db/pangea/tests/kit/trusttest"
)

func TestFeed_ServesBrowsers(t *testing.T) {
	t.Parallel()
	own := files{}
	w := secureWorld{World: regiontest.New(t, regiontest.Options{Regions: []string{"us"}, ManualStart: true, AdjustConfig: func(c *node.Config) {
		own.change(c)
		c.FeedHeartbeatInterval = 100 * time.Millisecond
	}})}
	w.topo = trusttest.WithTLS(t, w.Topology)
	own["us"], w.ofRouter, w.Topology.TrustPath = w.topo, w.topo, w.topo.TrustPath
	w.region, w.router = w.topo.Regions[0].HTTP, w.topo.Regions[0].Router
	w.StartAll(t)
	w.route(t)
	t.Run("resuming", w.resumesByLastEventID)
	t.Run("scope", w.limitsTickets)
	t.Run("heartbeats and expiry", w.sendsHeartbeatsUntilExpiry)
	t.Run("revocation", w.revokesTickets)
}

// ticket returns the URL of a feed for the prefixes cart: and a+b.
func (w secureWorld) ticket(t *testing.T, address string) string {
	t.Helper()
	token := trusttest.Token(t, w.topo, trust.RoleReader)
	status, body := w.withToken(t, token).ask(t, address, "GET /ticket?prefix=cart:&prefix=a%2Bb", "")
	var ticket trust.Ticket
	if json.Unmarshal([]byte(body), &ticket) != nil || time.Until(ticket.Expires).Round(time.Minute) != time.Hour || strings.Contains(body, token) {
		t.Fatalf("GET /ticket at %s: got %d %s", address, status, body)
	}
	return ticket.URL
}

func (w secureWorld) resumesByLastEventID(t *testing.T) {
	page := visitor{tls: trusttest.AnonymousClientTLS(t, w.topo)}
	for issuer, address := range map[string]string{w.region: w.router, w.router: w.region} {
		feed := "https://" + address + w.ticket(t, issuer)
		first := page.watch(t, feed).want("start")
		start := url.QueryEscape(first.id)
		w.OK(t, "us", "POST", "/counter/cart:1/incr", "")
		w.OK(t, "us", "POST", "/counter/other/incr", "")
		w.OK(t, "us", "POST", "/counter/a+b/incr", "")
		last := first.want("counter cart:1").id
		page.watch(t, feed+"&after="+start+"&lastEventId="+url.QueryEscape(last)).want("counter a+b")
		visitor{page.tls, []string{"Last-Event-ID", last}}.watch(t, feed+"&lastEventId="+start).want("counter a+b")
	}
}

func (w secureWorld) limitsTickets(t *testing.T) {
	page := visitor{tls: trusttest.AnonymousClientTLS(t, w.topo)}
	for _, address := range []string{w.region, w.router} {
		feed := w.ticket(t, address)
		_, query, _ := strings.Cut(feed, "?")
		prefixes, ticket, _ := strings.Cut(feed, "ticket=")
		page.want(t, 200, address, "HEAD "+feed, "")
		for _, changed := range []string{
			feed + "&prefix=", feed + "0", "/changes?ticket=" + ticket, prefixes + "ticket=9" + ticket,
			prefixes + "ticket=", prefixes + "ticket=" + trusttest.Token(t, w.topo, trust.RoleReader),
		} {
			page.want(t, 403, address, "HEAD "+changed, "")
		}
		page.want(t, 401, address, "HEAD "+feed+"&prefix=%zz", "")
		page.want(t, 401, address, "GET /counter?"+query, "")
		page.want(t, 401, address, "GET /ticket?"+query, "")
		visitor{}.want(t, 401, address, "HEAD "+feed, "")
		w.as(t, "reader", "ada").want(t, 400, address, "GET /ticket", "")
	}
}

func (w secureWorld) sendsHeartbeatsUntilExpiry(t *testing.T) {
	config := trusttest.AnonymousClientTLS(t, w.topo)
	ticket := trust.NewFeedTicket([]byte("Bearer "+trusttest.Token(t, w.topo, trust.RoleReader)), nil, time.Now().Add(3*time.Second))
	named := map[*watcher]bool{}
	for _, address := range []string{w.region, w.router} {
		for accept, want := range map[string]bool{"text/event-stream": true, "*/*": false} {
			named[visitor{config, []string{"Accept", accept}}.watch(t, "https://"+address+"/changes?ticket="+ticket)] = want
		}
	}
	for feed, want := range named {
		body, err := io.ReadAll(feed.Body)
		_, beats, found := strings.Cut(string(body), ": heartbeat\n")
		if err != nil || !found || strings.Contains(beats, "data:") || strings.HasSuffix(beats, "\nevent: heartbeat\ndata\n\n") != want {
			t.Errorf("with %v: got %.300q and error %v", feed.Request.Header, body, err)
		}
		visitor{tls: config}.want(t, 403, feed.Request.Host, "HEAD /changes?ticket="+ticket, "")
	}
}

func (w secureWorld) revokesTickets(t *testing.T) {
	page, feed := visitor{tls: trusttest.AnonymousClientTLS(t, w.topo)}, w.ticket(t, w.router)
	direct, routed := page.watch(t, "https://"+w.region+feed), page.watch(t, "https://"+w.router+feed)
	if err := os.Remove(trust.TokenFile(w.topo.TrustPath, trust.RoleReader)); err != nil {
		t.Fatal(err)
	}
	direct.want("start", "end")
	routed.want("start", "end")
}
