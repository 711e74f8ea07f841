//go:build chart && linux

package chart

import (
	"context"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pangea-db/pangea/internal/poll"
)

// client sends requests to one address, with TLS and a token. It never retries a request that has a body.
type client struct {
	address   string
	header    http.Header
	transport *http.Transport
}

func newClient(address, serverName string, ca []byte, token string) *client {
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(ca)
	return &client{
		address:   address,
		header:    http.Header{"Authorization": {"Bearer " + strings.TrimSpace(token)}, "Content-Type": {"application/json"}},
		transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots, ServerName: serverName}, MaxIdleConnsPerHost: 16},
	}
}

// do sends a request, and decodes the response into result unless that is nil. A status from 300 on is an error.
func (c *client) do(method, path, body string, result any) (*http.Response, error) {
	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, method, "https://"+c.address+path, strings.NewReader(body))
	if err != nil {
		return nil, err
	}
	req.GetBody = nil // The transport would use it to retry.
	req.Header = c.header.Clone()
	if method == "PATCH" {
		req.Header.Set("Content-Type", "application/merge-patch+json")
	}
	resp, err := c.transport.RoundTrip(req)
	if err != nil {
		return nil, fmt.Errorf("%s %s: %w", method, req.URL, err)
	}
	defer resp.Body.Close()
	content, err := io.ReadAll(resp.Body)
	if resp.StatusCode >= 300 {
		return resp, fmt.Errorf("%s %s: %s: %s", method, req.URL, resp.Status, content)
	}
	if err == nil && result != nil {
		err = json.Unmarshal(content, result)
	}
	return resp, err
}

func (c *client) get(path string, result any) error {
	_, err := c.do("GET", path, "", result)
	return err
}

func (c *client) send(method, path, body string) error {
	_, err := c.do(method, path, body, nil)
	return err
}

// underLoad returns a test that runs step while clients increment a counter through each load balancer. Every request
// must succeed, and must count once in every region.
func (w *world) underLoad(step func(*testing.T)) func(*testing.T) {
	return func(t *testing.T) {
		counter := "/counter/" + rand.Text()
		var sent, failed atomic.Int64
		var clients sync.WaitGroup
		defer clients.Wait()
		ctx, stop := context.WithCancel(t.Context())
		defer stop()
		for _, c := range w.clusters {
			for i := range 3 {
				app := newClient("router."+c.name+".example.com:8081", "", readFile(t, "trust/ca.pem"), newestToken(t, "operator"))
				app.transport.DisableKeepAlives = i == 0
				clients.Go(func() {
					for poll.Sleep(ctx, 40*time.Millisecond) {
						sent.Add(1)
						if err := app.send("POST", counter+"/incr", `{"by":1}`); err != nil && failed.Add(1) <= 10 {
							t.Error(time.Now().Format(time.StampMilli), err)
						}
					}
				})
			}
		}
		step(t)
		stop()
		clients.Wait()
		t.Logf("%d requests, of which %d failed", sent.Load(), failed.Load())
		if !t.Failed() {
			w.expectCounter(t, counter, sent.Load())
		}
	}
}

// expectCounter waits until a counter has this value in every region.
func (w *world) expectCounter(t *testing.T, path string, want int64) {
	w.eachPod(t, newestToken(t, "reader"), func(p pod, c *client) error {
		var counter struct{ Value int64 }
		err := c.get(path, &counter)
		return errors.Join(err, equal("the counter in "+p.String(), counter.Value, want))
	})
}

func newestToken(t *testing.T, role string) string { return sh(t, "tail -n 1 trust/tokens/$1", role) }

func equal[T comparable](what string, got, want T) error {
	if got != want {
		return fmt.Errorf("%s is %v, want %v", what, got, want)
	}
	return nil
}
