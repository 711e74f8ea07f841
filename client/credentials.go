package client

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/pangea-db/pangea/internal/loopback"
)

// reloadInterval is how long the content of the token file or the CA file is used before the file is read again.
const tokenAge = time.Second

// tokenSource holds a client's bearer token and the addresses to which it may be sent.
type token struct {
	file string
	to   []*url.URL

	mu    sync.Mutex
	value string
	read  time.Time
}

// newTokenSource returns nil if c configures no token. Its errors never contain the token.
func newToken(c Config) (t *token, err error) {
	if c.Token == "" && c.TokenFile == "" {
		return nil, nil
	}
	if c.Token != "" && c.TokenFile != "" {
		return nil, errors.New("client: set Token or TokenFile, and not both")
	}
	t = &token{file: c.TokenFile, value: strings.TrimSpace(c.Token), read: time.Now()}
	for _, address := range c.Addresses {
		u, _ := url.Parse(address) // withDefaults has validated the address
		if u.Scheme != "https" && !loopback.Host(u.Host) {
			return nil, fmt.Errorf("client: address %q: others could read the token: use https", address)
		}
		t.to = append(t.to, u)
	}
	if t.file != "" {
		t.value, err = readToken(t.file)
	} else if !isToken(t.value) {
		err = errors.New("client: Token must be one word of ASCII")
	}
	return t, err
}

func isToken(word string) bool {
	return word != "" && !strings.ContainsFunc(word, func(r rune) bool { return r <= ' ' || r > '~' })
}

// readToken returns the first token of a file that may have comments.
func readToken(file string) (string, error) {
	content, err := os.ReadFile(file)
	if err != nil {
		return "", fmt.Errorf("client: TokenFile: %w", err)
	}
	for line := range strings.Lines(string(content)) {
		line, _, _ = strings.Cut(" "+strings.ReplaceAll(line, "\t", " "), " #")
		if line = strings.TrimSpace(line); isToken(line) {
			return line, nil
		}
	}
	return "", fmt.Errorf("client: TokenFile: %s has no token", file)
}

// current returns the token, reloading the file if that is due. If the file has no token, it may be half written, so
// the previous token is kept.
func (t *token) current() string {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.file != "" && time.Since(t.read) >= tokenAge {
		t.read = time.Now()
		if next, err := readToken(t.file); err == nil {
			t.value = next
		}
	}
	return t.value
}

// wrapClient returns a copy of the HTTP client that adds the token to its requests.
func (t *token) sentBy(via http.Client) *http.Client {
	via.Transport = bearer{cmp.Or(via.Transport, http.DefaultTransport), t}
	return &via
}

// bearerTransport adds the token only to requests for the configured addresses, because a read may be redirected
// elsewhere.
type bearer struct {
	next  http.RoundTripper
	token *token
}

func (b bearer) RoundTrip(r *http.Request) (*http.Response, error) {
	if slices.ContainsFunc(b.token.to, func(u *url.URL) bool {
		return u.Scheme == r.URL.Scheme && u.Hostname() == r.URL.Hostname() && u.Port() == r.URL.Port()
	}) {
		r = r.Clone(r.Context())
		r.Header.Set("Authorization", "Bearer "+b.token.current())
	}
	return b.next.RoundTrip(r)
}

func (b bearer) CloseIdleConnections() { (&http.Client{Transport: b.next}).CloseIdleConnections() }

// certificateRefused reports whether the server aborted the TLS handshake because of the client's certificate. In TLS
// 1.3 the client learns this only after it has sent its request, but the server has not read the request.
func certificateRefused(err error) bool {
	alert, ok := errors.AsType[*net.OpError](err)
	return ok && alert.Op == "remote error" && strings.Contains(alert.Err.Error(), "certificate")
}
