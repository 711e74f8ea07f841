package client_test

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pangea-db/pangea/client"
	problems "github.com/pangea-db/pangea/internal/problem"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/region/trust"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
	"github.com/pangea-db/pangea/tests/kit/trusttest"
)

// guarded is a server that admits as a region does, and counts what it has admitted.
type guarded struct {
	world    *topology.Topology
	address  string
	admitted atomic.Int64
}

func guard(t *testing.T) *guarded {
	t.Helper()
	g := &guarded{world: trusttest.WithTLS(t, &topology.Topology{Regions: []topology.Region{{Name: "us", HTTP: "127.0.0.1:1", Router: "127.0.0.1:2"}}})}
	own := trusttest.LoadCredentials(t, g.world, trust.PeerIdentity("us"))
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprintf(w, `{"value":%d}`, g.admitted.Add(1))
	}))
	go own.Serve(server.Config, server.Listener)
	t.Cleanup(func() { server.Config.Close() })
	g.address = "https://" + server.Listener.Addr().String()
	return g
}

// addWith makes one write by a new client, and says how many attempts that took.
func addWith(t *testing.T, cfg client.Config) (attempts int, err error) {
	t.Helper()
	cfg.Observe = func(context.Context, client.Attempt) { attempts++ }
	c, err := client.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	s, _ := c.Session("")
	_, err = s.Add(t.Context(), "a", 1)
	return attempts, err
}

func TestCredentials_RefusalsAreFinal(t *testing.T) {
	g := guard(t)
	for token, want := range map[string]error{
		trusttest.Token(t, g.world, trust.RoleWriter) + "\n": nil,
		trusttest.Token(t, g.world, trust.RoleReader):        client.ErrForbidden,
		"not-a-token-of-this-world":                          client.ErrUnauthorized,
		"":                                                   client.ErrUnauthorized,
	} {
		attempts, err := addWith(t, client.Config{Addresses: []string{g.address, g.address}, Token: token, CAFile: trust.AuthorityFile(g.world.TrustPath)})
		if !errors.Is(err, want) || errors.Is(err, client.ErrUnknown) || attempts != 1 {
			t.Errorf("got %v after %d attempts, want %v after one", err, attempts, want)
		}
	}
	ada := trusttest.ClientTLS(t, g.world, g.world.TrustPath, trust.Identity{Kind: "writer", Name: "ada"})
	if _, err := addWith(t, client.Config{Addresses: []string{g.address}, TLS: ada}); err != nil || g.admitted.Load() != 2 {
		t.Errorf("with a certificate: %v, and %d writes in all", err, g.admitted.Load())
	}
}

func TestCredentials_AFailedHandshakeHasSentNothing(t *testing.T) {
	g, other := guard(t), guard(t)
	for name, config := range map[string]*tls.Config{
		"the server is unknown": trusttest.AnonymousClientTLS(t, other.world),
		"the client is unknown": trusttest.ClientTLS(t, g.world, other.world.TrustPath, trust.Identity{Kind: "writer", Name: "ada"}),
	} {
		_, err := addWith(t, client.Config{Addresses: []string{g.address}, TLS: config, Timeout: 300 * time.Millisecond})
		if err == nil || errors.Is(err, client.ErrUnknown) && strings.Contains(err.Error(), "certificate") || g.admitted.Load() > 0 {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// The token may be revoked between an attempt and its repeat.
func TestCredentials_ARefusedRepeatSettlesNothing(t *testing.T) {
	var asked atomic.Int64
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		if w.Header().Set("X-Served-By", "us"); asked.Add(1) == 1 {
			problems.Write(w, http.StatusGatewayTimeout, "unknown-outcome", "Repeat it.")
		} else {
			problems.Write(w, http.StatusUnauthorized, "unauthorized", "Send a valid token.")
		}
	}))
	defer server.Close()
	if _, err := addWith(t, client.Config{Addresses: []string{server.URL}}); !errors.Is(err, client.ErrUnknown) || errors.Is(err, client.ErrUnauthorized) {
		t.Errorf("got %v, want ErrUnknown alone", err)
	}
}

func TestCredentials_TheFileIsReadAgain(t *testing.T) {
	g, file := guard(t), filepath.Join(t.TempDir(), "token")
	give := func(role trust.Role) {
		if err := os.WriteFile(file, []byte("# the shop\n"+trusttest.Token(t, g.world, role)+" # of May\n"), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	give(trust.RoleReader)
	c, err := client.New(client.Config{Addresses: []string{g.address}, TokenFile: file, TLS: trusttest.AnonymousClientTLS(t, g.world)})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	s, _ := c.Session("")
	if _, err := s.Add(t.Context(), "a", 1); !errors.Is(err, client.ErrForbidden) {
		t.Errorf("as a reader: %v", err)
	}
	give(trust.RoleWriter)
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		if _, err := s.Add(t.Context(), "a", 1); err != nil {
			return "as a writer: " + err.Error()
		}
		return ""
	})
}

func TestCredentials_TheTokenGoesNowhereElse(t *testing.T) {
	if _, err := client.New(client.Config{Addresses: []string{"http://eu.invalid:8102"}, Token: "secret"}); err == nil || strings.Contains(err.Error(), "secret") {
		t.Errorf("a token without TLS: %v", err)
	}
	elsewhere := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprintf(w, `{"value":%d}`, len(r.Header.Get("Authorization")))
	}))
	defer elsewhere.Close()
	near := httptest.NewServer(http.RedirectHandler(elsewhere.URL, http.StatusFound))
	defer near.Close()
	c, err := client.New(client.Config{Addresses: []string{near.URL}, Token: "secret", HTTP: near.Client()})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	s, _ := c.Session("")
	if n, err := s.Counter(t.Context(), "a"); n != 0 || err != nil {
		t.Errorf("a redirected read had %d bytes of credentials: %v", n, err)
	}
}
