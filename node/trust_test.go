package node_test

import (
	"context"
	"crypto/tls"
	"encoding/base64"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/pangea-db/pangea/node"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/region/trust"
	"github.com/pangea-db/pangea/router"
	"github.com/pangea-db/pangea/tests/kit/openapitest"
	"github.com/pangea-db/pangea/tests/kit/porttest"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
	"github.com/pangea-db/pangea/tests/kit/trusttest"
)

// secureWorld is two regions, a witness and a router, with TLS only.
type secureWorld struct {
	*regiontest.World
	topo, ofRouter *topology.Topology // the router has a copy of the directory
	region, router string             // addresses of us
}

func TestTrust_AdmitsByRole(t *testing.T) {
	t.Parallel()
	own := files{}
	w := secureWorld{World: regiontest.New(t, regiontest.Options{Regions: []string{"us", "eu"}, ManualStart: true, AdjustConfig: func(c *node.Config) {
		own.change(c)
		c.FeedHeartbeatInterval = 200 * time.Millisecond
	}})}
	w.Topology.Witness = &topology.Witness{HTTP: porttest.Address(t), NATS: porttest.Address(t)}
	w.topo = trusttest.WithTLS(t, w.Topology)
	own["us"], own["eu"], w.Topology.TrustPath = w.topo, w.topo, w.topo.TrustPath
	w.region, w.router = w.topo.Regions[0].HTTP, w.topo.Regions[0].Router
	bearWitness(t, w.topo)
	w.StartAll(t)
	waitMembers(t, w.World, "eu", "us", region.Witness)
	waitAgreed(t, w.World, w.topo.Handles)
	w.ofRouter = &topology.Topology{TrustPath: t.TempDir()}
	if err := os.CopyFS(w.ofRouter.TrustPath, os.DirFS(w.topo.TrustPath)); err != nil {
		t.Fatal(err)
	}
	w.route(t)
	t.Run("peers", w.keepsPeersToTheirRoutes) // while eu is certain to own its handles
	t.Run("strangers", w.refusesStrangers)
	t.Run("roles", w.keepsToRoles)
	t.Run("sets", w.keepsSetsToOperators)
	t.Run("agreement", w.agreesInEveryForm)
	t.Run("region address", w.verifiesRegionAddress)
	t.Run("changed files", w.followsFiles)
	t.Run("snapshot", w.seeds)
}

func (w secureWorld) route(t *testing.T) {
	cfg := router.Config{Region: "us", Log: slog.New(slog.DiscardHandler), Trust: trusttest.LoadCredentials(t, w.ofRouter, trust.Identity{Kind: trust.KindRouter, Name: "us"})}
	r, err := router.New(cfg, w.topo, prometheus.NewRegistry())
	ln, failed := net.Listen("tcp", w.router)
	if err != nil || failed != nil {
		t.Fatal(err, failed)
	}
	t.Cleanup(background(t, func(ctx context.Context) { _ = r.Run(ctx, ln) }))
}

// The router's topology has an address of us at which nothing listens. It is given that of us, and then that of eu.
func (w secureWorld) verifiesRegionAddress(t *testing.T) {
	topo := *w.topo
	topo.Regions = slices.Clone(topo.Regions)
	topo.Regions[0].HTTP = porttest.Address(t)
	credentials := trusttest.LoadCredentials(t, w.ofRouter, trust.Identity{Kind: trust.KindRouter, Name: "us"})
	for _, target := range w.topo.Regions {
		url := routeAs(t, &topo, router.Config{Region: "us", RegionAddress: target.HTTP, Trust: credentials, Log: slog.New(slog.DiscardHandler)})
		regiontest.Eventually(t, regiontest.Timeout, func() string {
			_, body := w.as(t, "operator", "ada").ask(t, strings.TrimPrefix(url, "http://"), "GET /router/status", "")
			if !strings.Contains(body, `"current":"`+target.Name+`"`) || target.Name == "eu" && !strings.Contains(body, "TLS with") {
				return "with the address of " + target.Name + ", the status is " + body
			}
			return ""
		})
	}
}

// visitor is an ordinary client. Without a configuration it uses no TLS.
type visitor struct {
	tls    *tls.Config
	header []string // pairs
}

func (w secureWorld) withToken(t *testing.T, token string) visitor {
	return visitor{trusttest.AnonymousClientTLS(t, w.topo), []string{"Authorization", "Bearer " + token}}
}

func (w secureWorld) as(t *testing.T, kind trust.IdentityKind, name string, header ...string) visitor {
	return visitor{trusttest.ClientTLS(t, w.topo, w.topo.TrustPath, trust.Identity{Kind: kind, Name: name}), header}
}

// ask returns the status of a request such as "GET /status", or 0 and the error.
func (v visitor) ask(t *testing.T, address, request, body string) (int, string) {
	method, path, _ := strings.Cut(request, " ")
	req, _ := http.NewRequestWithContext(t.Context(), method, map[bool]string{true: "http://", false: "https://"}[v.tls == nil]+address+path, strings.NewReader(body))
	for i := 0; i < len(v.header); i += 2 {
		req.Header.Set(v.header[i], v.header[i+1])
	}
	resp, err := (&http.Transport{TLSClientConfig: v.tls, DisableKeepAlives: true}).RoundTrip(req)
	if err != nil {
		return 0, err.Error()
	}
	defer resp.Body.Close()
	response, _ := io.ReadAll(resp.Body)
	if resp.StatusCode == 401 && len(resp.Header.Values("WWW-Authenticate")) != 2 {
		t.Errorf("%s: no challenge for browsers: %v", request, resp.Header)
	}
	return resp.StatusCode, string(response)
}

func (v visitor) want(t *testing.T, status int, address, request, body string) {
	t.Helper()
	if got, response := v.ask(t, address, request, body); got != status {
		t.Errorf("%s at %s: got %d %.200s, want %d", request, address, got, response, status)
	}
}

func (v visitor) await(t *testing.T, status int, address, request string) {
	t.Helper()
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		if got, response := v.ask(t, address, request, ""); got != status {
			return fmt.Sprint(request, ": ", got, response)
		}
		return ""
	})
}

// everyRoute lists those of regions and routers, with a key for each parameter.
func everyRoute(t *testing.T) (all []string) {
	for _, route := range openapitest.Read(t).Routes("data", "accounts", "peers", "router") {
		all = append(all, strings.ReplaceAll(route, "{}", "eu"))
	}
	return all
}

func (w secureWorld) refusesStrangers(t *testing.T) {
	operator := []string{"Authorization", "Bearer " + trusttest.Token(t, w.topo, trust.RoleOperator)}
	for _, address := range []string{w.region, w.router, w.topo.Witness.HTTP} {
		for _, v := range []visitor{{}, {header: operator}, {tls: trusttest.AnonymousClientTLS(t, w.topo)}, w.withToken(t, strings.Repeat("x", 26))} {
			v.want(t, 200, address, "GET /readyz", "")
			for _, route := range append(everyRoute(t), "GET /", "POST /readyz", "GET /readyz2") {
				if route != "GET /readyz" && route != "GET /healthz" {
					v.want(t, 401, address, route, "{}")
				}
			}
		}
		forged := visitor{tls: trusttest.ClientTLS(t, w.topo, trusttest.WithTLS(t, w.topo).TrustPath, trust.Identity{Kind: trust.KindRegion, Name: "eu"})}
		old := visitor{tls: trusttest.AnonymousClientTLS(t, w.topo), header: operator}
		old.tls.MaxVersion = tls.VersionTLS12
		forged.want(t, 0, address, "GET /status", "")
		old.want(t, 0, address, "GET /status", "")
	}
	if c, err := net.Dial("tcp", w.topo.Regions[0].NATSMonitor); err == nil {
		t.Error("the monitor of NATS listens", c.Close())
	}
	metrics := w.OK(t, "us", "GET", "/metrics", "").Body
	for _, reason := range []string{"plain", "no-credentials", "token", "handshake"} {
		if !regexp.MustCompile(`pangea_refusals_total{reason="` + reason + `"} [1-9]`).MatchString(metrics) {
			t.Errorf("no refusal is counted as %s", reason)
		}
	}
}

func (w secureWorld) keepsToRoles(t *testing.T) {
	reader, writer := w.withToken(t, trusttest.Token(t, w.topo, trust.RoleReader)), w.withToken(t, trusttest.Token(t, w.topo, trust.RoleWriter))
	eraser := w.withToken(t, trusttest.Token(t, w.topo, trust.RoleEraser))
	browser := visitor{trusttest.AnonymousClientTLS(t, w.topo), []string{"Authorization", "Basic " + base64.StdEncoding.EncodeToString([]byte("ada:"+trusttest.Token(t, w.topo, trust.RoleReader)))}}
	for i, address := range []string{w.region, w.router} {
		for _, v := range []visitor{reader, browser, w.as(t, "reader", "ada")} {
			v.want(t, 200, address, "GET /counter/a", "")
			v.want(t, 200, address, "POST /read", `{"class":"counter","key":"a"}`)
			for _, route := range everyRoute(t) {
				if !strings.HasPrefix(route, "GET") && route != "POST /read" {
					v.want(t, 403, address, route, "{}")
				}
			}
		}
		w.as(t, "writer", "shop").want(t, 200, address, "POST /counter/roles/incr", "")
		writer.want(t, 200, address, "POST "+atomicBatch, claimLine(handleOf(w.World, "eu", i), "ada")+numbered(1500, `{"op":"tags.add","key":"large","tag":"%0200d"}`))
		writer.want(t, 200, address, "GET /tags/large", "")
		for _, route := range []string{"GET /log/us?from=1.1", "GET /snapshot?for=eu", "POST /reserve", "POST /claim", "POST /conflicts/us-1/restore", "POST /router/drain/us", "POST /drain", "POST /console/faults"} {
			writer.want(t, 403, address, route, "")
			eraser.want(t, 403, address, route, "")
		}
		writer.want(t, 200, address, "POST /batch", claimLine(handleOf(w.World, "eu", i+2), "ada"))
		reader.want(t, 200, address, "GET /handle/"+handleOf(w.World, "eu", i+2), "")
		writer.want(t, 403, address, "POST /erasures", `{"keys":["nobody"]}`)
		eraser.want(t, 202, address, "POST /erasures", `{"keys":["nobody"]}`)
		eraser.want(t, 200, address, "GET /erasures", "")
		eraser.want(t, 200, address, "PUT /profile/by/eraser", "1")
	}
	w.withToken(t, trusttest.Token(t, w.topo, trust.RoleOperator)).want(t, 200, w.router, "DELETE /router/drain/us", "")
	w.as(t, "visitor", "eve").want(t, 403, w.region, "GET /counter/a", "")
	if w.WaitConverged(t); counter(t, w.World, "eu", "roles") != 2 {
		t.Error("eu lacks writes")
	}
}

func (w secureWorld) keepsPeersToTheirRoutes(t *testing.T) {
	eu := w.as(t, trust.KindRegion, "eu")
	eu.want(t, 200, w.region, "GET /log/us?from=1.1", "")
	w.as(t, trust.KindRegion, "ap").want(t, 403, w.region, "GET /snapshot?for=eu", "")
	w.as(t, trust.KindWitness, "witness").want(t, 403, w.region, "GET /log/us?from=1.1", "")
	for _, route := range []string{"GET /profile/a", "POST /counter/a/incr", "POST /batch", "GET /conflicts"} {
		eu.want(t, 403, w.region, route, "")
	}
	eu.want(t, 403, w.router, "GET /handle/a", "")

	ofEU := "GET /handle/" + handleOf(w.World, "eu", 9) // us forwards it, unless it was forwarded already
	w.as(t, trust.KindRegion, "eu", "X-Forwarded-Region", "eu").want(t, 421, w.region, ofEU, "")
	w.as(t, trust.KindRegion, "ap", "X-Forwarded-Region", "eu").want(t, 404, w.region, ofEU, "")
	w.as(t, "reader", "eu", "X-Forwarded-Region", "eu").want(t, 404, w.region, ofEU, "")
	w.as(t, "reader", "eu", "X-Forwarded-Region", "eu").want(t, 404, w.router, ofEU, "")
}

func (w secureWorld) followsFiles(t *testing.T) {
	write := func(file, content string) {
		if err := os.WriteFile(file, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	const token = "another-token-of-a-reader"
	file, first := trust.TokenFile(w.ofRouter.TrustPath, trust.RoleReader), trusttest.Token(t, w.topo, trust.RoleReader)
	write(file, "\ufeff# reports\r\n"+first+"\r\n\r\n  "+token+" # until May\r\n")
	w.withToken(t, token).await(t, 200, w.router, "GET /counter/a")
	w.withToken(t, token).want(t, 401, w.region, "GET /counter/a", "") // so the router does not pass it on
	routed := w.withToken(t, token).watch(t, "https://"+w.router+"/changes?prefix=none").want("start")
	write(file, first+"\n")
	w.withToken(t, token).await(t, 401, w.router, "GET /counter/a")

	bob := w.as(t, "reader", "bob")
	bob.await(t, 200, w.region, "GET /counter/a")
	shown, _ := bob.tls.GetClientCertificate(nil)
	direct := bob.watch(t, "https://"+w.region+"/changes?prefix=none").want("start")
	write(trust.RevocationListFile(w.topo.TrustPath), trust.Serial(shown.Leaf))
	bob.await(t, 401, w.region, "GET /counter/a")
	routed.want("end")
	direct.want("end")

	renewed := visitor{tls: trusttest.AnonymousClientTLS(t, w.topo)}
	renewed.tls.ServerName = "renewed.example"
	renewed.want(t, 0, w.region, "GET /readyz", "")
	if err := trust.IssueCertificate(w.topo.TrustPath, trust.Identity{Kind: trust.KindRegion, Name: "us"}, []string{"localhost", "renewed.example"}, time.Hour); err != nil {
		t.Fatal(err)
	}
	renewed.await(t, 200, w.region, "GET /readyz")
}

// seeds has eu join the snapshot of us.
func (w secureWorld) seeds(t *testing.T) {
	w.OK(t, "eu", "POST", "/counter/seeded/incr", "", "X-Ack", "peer", "Prefer", "wait=30")
	w.Destroy(t, "eu")
	w.Start(t, "eu")
	if w.WaitConverged(t); counter(t, w.World, "eu", "seeded") != 1 {
		t.Error("eu lacks what it had")
	}
}

// Each region is restarted twice: with TLS beside plain connections, and then without those. After each, every region reaches the others.
func TestTrust_ComesRegionByRegion(t *testing.T) {
	t.Parallel()
	own := files{}
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us", "eu"}, AdjustConfig: own.change})
	strict := trusttest.WithTLS(t, w.Topology)
	lenient := *strict
	lenient.Insecure = true
	tools := *w.Topology
	for i, step := range []*topology.Topology{&lenient, &lenient, strict, strict} {
		name := w.RegionNames()[i%2]
		w.Stop(t, name)
		if own[name] = step; step == strict {
			tools.TrustPath, w.Topology = strict.TrustPath, &tools
		}
		w.Start(t, name)
		for j, at := range w.RegionNames() {
			w.OK(t, at, "POST", "/counter/a/incr", "", "X-Ack", "peer", "Prefer", "wait=30")
			regiontest.Eventually(t, regiontest.Timeout, func() string {
				if a := w.Do(t, at, "PUT", "/handle/"+handleOf(w, w.RegionNames()[1-j], i), `{"claimant":"ada"}`); a.Status/100 != 2 {
					return a.Body
				}
				return ""
			})
		}
	}
	visitor{}.want(t, 401, strict.Regions[1].HTTP, "GET /counter/a", "")
}
