package client

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/pangea-db/pangea/internal/dial"
)

// Config configures a client.
type Config struct {
	// Addresses are the base URLs of regions or routers, such as http://127.0.0.1:8101, the
	// nearest first. Do not use a load balancer over several regions: a write that is repeated
	// there could count twice.
	Addresses []string
	// Ack sets which regions must have stored a write before it is acknowledged. The option With overrides it for one
	// write.
	//
	// Defaults to Local. Writes of handles (unique names) always wait for a second region. So does Erase, unless the
	// option With overrides that.
	Ack Ack
	// Timeout limits a call, including all retries, if its context has no deadline.
	//
	// Defaults to 10 s.
	Timeout time.Duration
	// ReconnectTimeout limits how long a write that may have happened waits for its region to accept connections again.
	// The call then returns ErrUnknown. A longer time settles more writes across a restart, but blocks their callers.
	//
	// Defaults to 750 ms.
	ReconnectTimeout time.Duration
	// OnBehind says what a call does if no reachable region has all that its session has seen. Session.SetOnBehind
	// overrides it.
	//
	// Defaults to BehindFail.
	OnBehind BehindPolicy
	// BehindTimeout is how long BehindStale and BehindReset wait for a region that may still catch up. It does not
	// interrupt a request, which a region holds for up to a second.
	//
	// Defaults to 1 s.
	BehindTimeout time.Duration
	// Token is sent with each request, as Authorization: Bearer. All addresses must then use https or be loopback
	// addresses.
	Token string
	// TokenFile names a file that contains the token, as an alternative to Token. It is reloaded each second.
	TokenFile string
	// CAFile is a PEM file with the trusted certificate authorities, usually the cluster's ca.pem. It is reloaded each
	// second while the client is in use, and changes apply to open connections too.
	//
	// Defaults to TLS.RootCAs, or else to the system's authorities.
	CAFile string
	// TLS configures https, for example with a client certificate. If HTTP is set, configure its transport and leave
	// TLS and CAFile unset.
	TLS *tls.Config
	// HTTP sends the requests. Its own Timeout should be 0. Redirections of writes are not followed.
	//
	// Defaults to a client that opens at most 256 connections to each address, besides those of feeds and probes.
	HTTP *http.Client
	// Observe is called after each attempt, for metrics and logs. It must not block.
	Observe func(context.Context, Attempt)
}

// Ack says which regions must have stored a write before it is acknowledged.
type Ack string

const (
	Local Ack = "local" // wait only for the responding region; the write may be lost with that region's disks
	Peer  Ack = "peer"  // wait for a second region; this costs a round trip, and the write survives the loss of one region
	All   Ack = "all"   // wait for every region; this fails while any region is unreachable
)

// Attempt describes one HTTP request and its result, for Config.Observe.
type Attempt struct {
	Address string
	Method  string
	Class   string // the first element of the request path, such as "counter", "batch" or "changes"
	Region  string // the region that served the request, if any
	Status  int    // the HTTP status; 0 if there was no response
	Err     error  // nil for a success
	Took    time.Duration
}

func (a Ack) valid() bool { return a == "" || a == Local || a == Peer || a == All }

func (c Config) withDefaults() (Config, error) {
	if len(c.Addresses) == 0 {
		return c, errors.New("client: Addresses must name a region or a router, such as http://127.0.0.1:8081")
	}
	for _, address := range c.Addresses {
		u, err := url.Parse(address)
		if err != nil || u.Host == "" || u.Scheme != "http" && u.Scheme != "https" || strings.Trim(u.Path, "/") != "" || u.RawQuery != "" {
			return c, fmt.Errorf("client: address %q: want a base URL such as http://127.0.0.1:8081", address)
		}
	}
	if !c.Ack.valid() {
		return c, fmt.Errorf("client: Ack is %q, want local, peer or all", c.Ack)
	}
	if c.OnBehind != "" && c.OnBehind != BehindFail && c.OnBehind != BehindWait && !c.OnBehind.allowsOlderData() {
		return c, fmt.Errorf("client: OnBehind is %q, want fail, wait, stale or reset", c.OnBehind)
	}
	for name, timeout := range map[string]time.Duration{"Timeout": c.Timeout, "ReconnectTimeout": c.ReconnectTimeout, "BehindTimeout": c.BehindTimeout} {
		if timeout < 0 {
			return c, fmt.Errorf("client: %s is %v, want more than 0", name, timeout)
		}
	}
	c.ReconnectTimeout = cmp.Or(c.ReconnectTimeout, 750*time.Millisecond)
	c.BehindTimeout = cmp.Or(c.BehindTimeout, time.Second)
	c.Timeout = cmp.Or(c.Timeout, 10*time.Second)
	if c.HTTP != nil && (c.TLS != nil || c.CAFile != "") {
		return c, errors.New("client: TLS and CAFile have no effect on HTTP: set TLSClientConfig of its transport")
	}
	if c.HTTP == nil {
		c.HTTP = &http.Client{Transport: newTransport(c.TLS.Clone()), CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
	}
	c.HTTP = withoutWriteRedirects(*c.HTTP)
	if c.Observe == nil {
		c.Observe = func(context.Context, Attempt) {}
	}
	return c, nil
}

// withoutWriteRedirects returns a copy of the HTTP client that follows redirects only for GET. A redirected write would
// be repeated elsewhere, or be turned into a read.
func withoutWriteRedirects(base http.Client) *http.Client {
	follow := base.CheckRedirect
	base.CheckRedirect = func(next *http.Request, sent []*http.Request) error {
		if sent[0].Method != http.MethodGet || len(sent) >= 10 { // setting CheckRedirect disables net/http's own limit of 10 redirects
			return http.ErrUseLastResponse
		}
		if follow != nil {
			return follow(next, sent)
		}
		return nil
	}
	return &base
}

// withoutKeepAlives returns a copy of the HTTP client that opens a new connection for each request.
func withoutKeepAlives(base http.Client) *http.Client {
	if t, ok := cmp.Or(base.Transport, http.DefaultTransport).(*http.Transport); ok {
		t = t.Clone()
		t.DisableKeepAlives, t.MaxConnsPerHost = true, 0
		base.Transport = t
	}
	return &base
}

func newTransport(tlsConfig *tls.Config) *http.Transport {
	return &http.Transport{
		TLSClientConfig:     tlsConfig,
		Proxy:               http.ProxyFromEnvironment,
		DialContext:         (&dial.Dialer{Timeout: 1500 * time.Millisecond}).DialContext,
		TLSHandshakeTimeout: 2 * time.Second,
		MaxConnsPerHost:     256,
		MaxIdleConnsPerHost: 256,
		IdleConnTimeout:     15 * time.Second, // shorter than the servers' idle timeout, so that the client closes first
		ForceAttemptHTTP2:   true,
		// A proxy may offer HTTP/2. All calls then share one connection, and pings detect if it dies silently.
		HTTP2: &http.HTTP2Config{SendPingTimeout: 2 * time.Second, PingTimeout: 2 * time.Second},
	}
}
