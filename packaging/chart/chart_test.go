//go:build chart && linux

package chart

import (
	"bytes"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/goccy/go-yaml"
	"github.com/google/go-cmp/cmp"
)

// world is three clusters, and the page that is followed in them.
type world struct {
	api      *client
	clusters []*cluster
	blocks   map[string][]string // the blocks of the page that have not run yet, by heading
	alerts   []byte
}

func TestChart(t *testing.T) {
	archive := os.Getenv(imageVariable)
	if archive == "" {
		runInSandbox(t)
		return
	}
	w := &world{blocks: readBlocks(t), alerts: readFile(t, "../../dashboards/prometheus/alerts.yml")}
	enterSandbox(t)
	image := unpackImage(t, archive)
	w.api = startControlPlane(t)
	for i, name := range []string{"us", "eu", "ap"} {
		c := &cluster{name: name, number: i + 1, api: w.api}
		c.start(t)
		startKubelet(t, c, image)
		w.clusters = append(w.clusters, c)
	}
	if !t.Run("a write in one region is read in another", w.install) {
		return
	}
	t.Run("mistakes in the values are refused", refuseMistakes)
	t.Run("unusual values are accepted", acceptUnusualValues)
	t.Run("the values of pods and Services are applied", applyPodValues)
	t.Run("monitors and alerts", w.monitor)
	t.Run("a rolling restart loses and refuses nothing", w.underLoad(w.restart))
	t.Run("a drain holds in all routers", w.underLoad(w.drain))
	t.Run("certificates and a token are rotated", w.underLoad(w.inSamePods(w.rotate)))
	t.Run("the topology changes", w.underLoad(w.inSamePods(w.changeTopology)))
	t.Run("the chart of 0.4.0 is upgraded", w.underLoad(w.upgrade))
	t.Run("a region becomes ephemeral", w.underLoad(w.becomeEphemeral))
	t.Run("an ephemeral region restarts while it is drained", w.underLoad(w.restartEphemeral))
	t.Run("an ephemeral region leaves a lost node", w.loseNode)
	t.Run("a region returns to its volume", w.underLoad(w.returnToVolume))
	sh(t, "pangea status --wait 1m; pangea verify")
	for heading, left := range w.blocks {
		must(t, equal("the number of blocks that did not run in "+heading, len(left), 0))
	}
}

func readBlocks(t *testing.T) map[string][]string {
	blocks, fenced := map[string][]string{}, regexp.MustCompile("(?s)```sh\n(.*?)```")
	for section := range strings.SplitSeq(string(readFile(t, "../../docs/kubernetes.md")), "\n## ") {
		heading, _, _ := strings.Cut(section, "\n")
		for _, match := range fenced.FindAllStringSubmatch(section, -1) {
			blocks[heading] = append(blocks[heading], match[1])
		}
	}
	return blocks
}

// follow runs the next block below a heading.
func (w *world) follow(t *testing.T, heading string) string {
	t.Helper()
	left := w.blocks[heading]
	if len(left) == 0 {
		t.Fatalf("the page has no further block below %q", heading)
	}
	w.blocks[heading] = left[1:]
	return sh(t, left[0])
}

// pods waits until there are just three regions and six routers, and returns them by UID.
func (w *world) pods(t *testing.T) map[string]pod {
	t.Helper()
	running := map[string]pod{}
	eventually(t, func() error {
		var pods list[pod]
		must(t, w.api.get("/api/v1/pods", &pods))
		clear(running)
		for _, p := range pods.Items {
			if p.Metadata.DeletionTimestamp != "" || p.Status.PodIP == "" {
				return fmt.Errorf("%s is starting or terminating", p)
			}
			running[p.Metadata.UID] = p
		}
		return equal("the number of pods", len(running), 9)
	})
	return running
}

// eachPod waits until check succeeds for each pod. Its client bypasses the load balancer.
func (w *world) eachPod(t *testing.T, token string, check func(pod, *client) error) {
	t.Helper()
	for _, p := range w.pods(t) {
		c := newClient(p.address("https"), p.component()+"."+p.Metadata.Namespace+".example.com", readFile(t, "trust/ca.pem"), token)
		c.transport.DisableKeepAlives = true
		eventually(t, func() error { return check(p, c) })
	}
}

// inSamePods returns a test that runs step, which must replace no pod.
func (w *world) inSamePods(step func(*testing.T)) func(*testing.T) {
	return func(t *testing.T) {
		before := w.pods(t)
		step(t)
		must(t, equal("the change of pods", cmp.Diff(before, w.pods(t)), ""))
	}
}

func (w *world) install(t *testing.T) {
	for _, heading := range []string{"1. Describe the world", "2. Create the Secrets", "3. Install"} {
		w.follow(t, heading)
	}
	t.Log(w.follow(t, "4. Write and read"))
	w.expectCounter(t, "/counter/first", 1)
	sh(t, "kubectl --context eu wait --for jsonpath={.status.disruptionsAllowed}=1 poddisruptionbudget/pangea-router")
	early := sh(t, "kubectl --context eu get services -o 'jsonpath={.items[?(@.spec.publishNotReadyAddresses)].metadata.name}'")
	must(t, equal("the Service that reaches pods that are not ready", early, "pangea-region"))
	for _, p := range w.pods(t) {
		if line := sh(t, "head -n 1 logs/$1", p.String()); !json.Valid([]byte(line)) {
			t.Errorf("the log of %s is not JSON: %s", p, line)
		}
	}
}

func (w *world) monitor(t *testing.T) {
	w.follow(t, "5. Watch")
	const resources = "/apis/monitoring.coreos.com/v1/namespaces/us/"
	var rule struct{ Spec any }
	var want any
	must(t, errors.Join(w.api.get(resources+"prometheusrules/pangea", &rule), yaml.Unmarshal(w.alerts, &want)))
	must(t, equal("the difference from alerts.yml", cmp.Diff(want, rule.Spec), ""))

	var monitors list[podMonitor]
	sources, err := w.clusters[0].readSources()
	must(t, errors.Join(err, w.api.get(resources+"podmonitors", &monitors)))
	secret := func(k secretKey) string { return sources.secrets[k.Name][k.Key] }
	targets := 0
	for _, m := range monitors.Items {
		var selector []string
		for label, value := range m.Spec.Selector.MatchLabels {
			selector = append(selector, label+"="+value)
		}
		var pods list[pod]
		must(t, w.api.get(w.clusters[0].path("pods?labelSelector="+strings.Join(selector, ",")), &pods))
		for _, p := range pods.Items {
			e := m.Spec.PodMetricsEndpoints[0]
			prometheus := newClient(p.address(e.Port), e.TLSConfig.ServerName, []byte(secret(e.TLSConfig.CA.Secret)), secret(e.Authorization.Credentials))
			must(t, prometheus.get("/metrics", nil))
			targets++
		}
	}
	must(t, equal("the number of targets", targets, 3))
}

func (w *world) restart(t *testing.T) {
	before := w.pods(t)
	output := w.follow(t, "Restart or upgrade")
	for uid, p := range w.pods(t) {
		if _, old := before[uid]; old {
			t.Fatalf("%s was not replaced:\n%s", p, output)
		}
	}
}

// expectRegion checks which region serves the clients of each router of eu. After a drain, the first request counts.
func (w *world) expectRegion(t *testing.T, want string) {
	w.eachPod(t, newestToken(t, "reader"), func(p pod, c *client) error {
		if p.component() != "router" || p.Metadata.Namespace != "eu" {
			return nil
		}
		resp, err := c.do("GET", "/counter/first", "", nil)
		must(t, err)
		err = equal("the region behind "+p.String(), resp.Header.Get("X-Served-By"), want)
		if want != "eu" {
			must(t, err)
		}
		return err
	})
}

func (w *world) drain(t *testing.T) {
	w.expectRegion(t, "eu")
	w.follow(t, "Drain a region")
	w.expectRegion(t, "us")
	sh(t, "for verb in restart status; do kubectl --context eu rollout $verb deployment/pangea-router; done")
	w.expectRegion(t, "us")
	w.follow(t, "Drain a region")
	w.expectRegion(t, "eu")

	// Each command reaches one router behind the address, so its undo must also work for a router that it misses.
	w.eachPod(t, newestToken(t, "operator"), func(p pod, c *client) error {
		if p.component() != "router" {
			return nil
		}
		return c.send("POST", "/router/drain/eu", "")
	})
	sh(t, "pangea drain eu; pangea drain --undo eu")
	w.expectRegion(t, "eu")
}

func (w *world) rotate(t *testing.T) {
	oldToken, oldCertificate := newestToken(t, "writer"), readFile(t, "trust/certs/router-eu.pem")
	expectStatus := func(token string, want int) {
		w.eachPod(t, token, func(p pod, c *client) error {
			resp, err := c.do("GET", "/counter/first", "", nil)
			if resp == nil {
				return err
			}
			file := fmt.Sprintf("trust/certs/%s-%s.pem", p.component(), p.Metadata.Namespace)
			renewed, err := tls.LoadX509KeyPair(file, file)
			must(t, err)
			return errors.Join(equal("the status from "+p.String(), resp.StatusCode, want),
				equal("the serial number of "+p.String(), resp.TLS.PeerCertificates[0].SerialNumber.String(), renewed.Leaf.SerialNumber.String()))
		})
	}
	w.follow(t, "Rotate secrets")
	if bytes.Equal(oldCertificate, readFile(t, "trust/certs/router-eu.pem")) {
		t.Fatal("the certificate was not renewed")
	}
	expectStatus(newestToken(t, "writer"), 200)
	expectStatus(oldToken, 200)
	w.follow(t, "Rotate secrets")
	expectStatus(oldToken, 401)
	expectStatus(newestToken(t, "writer"), 200)
}

func (w *world) changeTopology(t *testing.T) {
	const origin = "https://app.example.com"
	expectAllowed := func(want string) {
		w.eachPod(t, newestToken(t, "reader"), func(p pod, c *client) error {
			c.header.Set("Origin", origin)
			resp, err := c.do("GET", "/counter/first", "", nil)
			if resp == nil {
				return err
			}
			return equal("the origin that "+p.String()+" allows", resp.Header.Get("Access-Control-Allow-Origin"), want)
		})
	}
	expectAllowed("")
	w.follow(t, "Change the topology")
	expectAllowed(origin)
}
