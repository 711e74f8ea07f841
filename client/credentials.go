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
const reloadInterval = time.Second

// tokenSource holds a client's bearer token and the addresses to which it may be sent.
type tokenSource struct {
	file        string
	allowedURLs []*url.URL

	mu          sync.Mutex
	cachedToken string
	loadedAt    time.Time
}

// newTokenSource returns nil if c configures no token. Its errors never contain the token.
func newTokenSource(c Config) (t *tokenSource, err error) {
	if c.Token == "" && c.TokenFile == "" {
		return nil, nil
	}
	if c.Token != "" && c.TokenFile != "" {
		return nil, errors.New("client: set Token or TokenFile, and not both")
	}
	t = &tokenSource{file: c.TokenFile, cachedToken: strings.TrimSpace(c.Token), loadedAt: time.Now()}
	for _, address := range c.Addresses {
		u, _ := url.Parse(address) // withDefaults has validated the address
		if u.Scheme != "https" && !loopback.IsHost(u.Host) {
			return nil, fmt.Errorf("client: address %q: others could read the token: use https", address)
		}
		t.allowedURLs = append(t.allowedURLs, u)
	}
	if t.file != "" {
		t.cachedToken, err = readToken(t.file)
	} else if !isWellFormedToken(t.cachedToken) {
		err = errors.New("client: Token must be one word of ASCII")
	}
	return t, err
}

func isWellFormedToken(word string) bool {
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
		if line = strings.TrimSpace(line); isWellFormedToken(line) {
			return line, nil
		}
	}
	return "", fmt.Errorf("client: TokenFile: %s has no token", file)
}

// current returns the token, reloading the file if that is due. If the file has no token, it may be half written, so
// the previous token is kept.
func (t *tokenSource) current() string {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.file != "" && time.Since(t.loadedAt) >= reloadInterval {
		t.loadedAt = time.Now()
		if next, err := readToken(t.file); err == nil {
			t.cachedToken = next
		}
	}
	return t.cachedToken
}

// wrapClient returns a copy of the HTTP client that adds the token to its requests.
func (t *tokenSource) wrapClient(base http.Client) *http.Client {
	base.Transport = bearerTransport{cmp.Or(base.Transport, http.DefaultTransport), t}
	return &base
}

// bearerTransport adds the token only to requests for the configured addresses, because a read may be redirected
// elsewhere.
type bearerTransport struct {
	next  http.RoundTripper
	token *tokenSource
}

func (b bearerTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	if slices.ContainsFunc(b.token.allowedURLs, func(u *url.URL) bool {
		return u.Scheme == r.URL.Scheme && u.Hostname() == r.URL.Hostname() && u.Port() == r.URL.Port()
	}) {
		r = r.Clone(r.Context())
		r.Header.Set("Authorization", "Bearer "+b.token.current())
	}
	return b.next.RoundTrip(r)
}

func (b bearerTransport) CloseIdleConnections() {
	(&http.Client{Transport: b.next}).CloseIdleConnections()
}

// certificateRefused reports whether the server aborted the TLS handshake because of the client's certificate. In TLS
// 1.3 the client learns this only after it has sent its request, but the server has not read the request.
func certificateRefused(err error) bool {
	alert, ok := errors.AsType[*net.OpError](err)
	return ok && alert.Op == "remote error" && strings.Contains(alert.Err.Error(), "certificate")
}
