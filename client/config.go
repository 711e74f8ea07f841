package client

import (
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
	// Ack is who must have stored a write before it is answered. With changes it for one write.
	//
	// Defaults to Local. Handles always wait for a peer, and so does Erase unless With says otherwise.
	Ack Ack
	// Timeout bounds a call with all its repeats whose context has no deadline.
	//
	// Defaults to 10 s.
	Timeout time.Duration
	// Token is sent with each request, as Authorization: Bearer. All addresses must then be https, or of this machine.
	Token string
	// TokenFile is a file whose first token is used in place of Token. It is read again each second while the client is used.
	TokenFile string
	// CAFile is a file with the authorities that are trusted, in PEM: the world's ca.pem. It is read again each second while the
	// client is used, and applies to open connections too.
	//
	// Defaults to those of TLS, or else of the system.
	CAFile string
	// TLS configures https, such as for a client certificate. With HTTP, configure its transport instead of TLS and CAFile.
	TLS *tls.Config
	// HTTP sends the requests. Its own Timeout should be 0. Redirections of writes are not followed.
	//
	// Defaults to a client that keeps 100 unused connections to each address.
	HTTP *http.Client
	// Observe is called after each attempt, for metrics and logs. It must not block.
	Observe func(context.Context, Attempt)
}

// Ack is who must have stored a write.
type Ack string

const (
	Local Ack = "local" // the region that answers: a write may be lost with its disks
	Peer  Ack = "peer"  // one more region: it costs a round trip, and survives the loss of one
	All   Ack = "all"   // every region: it fails while one is away
)

// Attempt is one request, and what came of it.
type Attempt struct {
	Address string
	Method  string
	Class   string // a data class, such as counter, or batch, read, changes or erasures
	Region  string // that served it, if any did
	Status  int    // 0 without an answer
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
	if c.Timeout < 0 {
		return c, fmt.Errorf("client: Timeout is %v, want more than 0", c.Timeout)
	}
	if c.Timeout == 0 {
		c.Timeout = 10 * time.Second
	}
	if c.HTTP != nil && (c.TLS != nil || c.CAFile != "") {
		return c, errors.New("client: TLS and CAFile have no effect on HTTP: set TLSClientConfig of its transport")
	}
	if c.HTTP == nil {
		c.HTTP = &http.Client{Transport: transport(c.TLS.Clone()), CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
	}
	c.HTTP = direct(*c.HTTP)
	if c.Observe == nil {
		c.Observe = func(context.Context, Attempt) {}
	}
	return c, nil
}

// direct returns a client that follows no redirection of a write: it would be repeated elsewhere, or become a read.
func direct(via http.Client) *http.Client {
	follow := via.CheckRedirect
	via.CheckRedirect = func(next *http.Request, sent []*http.Request) error {
		if sent[0].Method != http.MethodGet || len(sent) >= 10 { // net/http has this limit only while nobody sets CheckRedirect
			return http.ErrUseLastResponse
		}
		if follow != nil {
			return follow(next, sent)
		}
		return nil
	}
	return &via
}

// fresh returns a client that connects anew for each request.
func fresh(via http.Client) *http.Client {
	if via.Transport == nil {
		via.Transport = http.DefaultTransport
	}
	if t, ok := via.Transport.(*http.Transport); ok {
		t = t.Clone()
		t.DisableKeepAlives = true
		via.Transport = t
	}
	return &via
}

func transport(secure *tls.Config) *http.Transport {
	return &http.Transport{
		TLSClientConfig:     secure,
		Proxy:               http.ProxyFromEnvironment,
		DialContext:         (&dial.Dialer{Timeout: 1500 * time.Millisecond}).DialContext,
		TLSHandshakeTimeout: 2 * time.Second,
		MaxIdleConnsPerHost: 100,
		IdleConnTimeout:     15 * time.Second, // before a server closes what it thinks unused
		ForceAttemptHTTP2:   true,
		// A proxy may offer HTTP/2: all calls share one connection, which may die without a sign.
		HTTP2: &http.HTTP2Config{SendPingTimeout: 2 * time.Second, PingTimeout: 2 * time.Second},
	}
}
