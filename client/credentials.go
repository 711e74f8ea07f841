package client

import (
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

// tokenAge is how long a token that was read from a file is used before the file is read again.
const tokenAge = time.Second

// token is that of a client, and where it may be sent.
type token struct {
	file string
	to   []*url.URL

	mu    sync.Mutex
	value string
	read  time.Time
}

// newToken returns nil if the configuration has none. Its errors have nothing of the token.
func newToken(c Config) (t *token, err error) {
	if c.Token == "" && c.TokenFile == "" {
		return nil, nil
	}
	if c.Token != "" && c.TokenFile != "" {
		return nil, errors.New("client: set Token or TokenFile, and not both")
	}
	t = &token{file: c.TokenFile, value: strings.TrimSpace(c.Token), read: time.Now()}
	for _, address := range c.Addresses {
		u, _ := url.Parse(address) // withDefaults has checked it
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

// current keeps the former token while the file has none: it may be half written.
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

// sentBy returns a client that adds the token to the requests of via.
func (t *token) sentBy(via http.Client) *http.Client {
	if via.Transport == nil {
		via.Transport = http.DefaultTransport
	}
	via.Transport = bearer{via.Transport, t}
	return &via
}

// bearer sends the token to the configured addresses only: a read may be redirected.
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

// certificateRefused reports whether the server has ended the handshake for the client's certificate. In TLS 1.3 a client
// learns that only after it has sent its request, which the server has not read.
func certificateRefused(err error) bool {
	alert, ok := errors.AsType[*net.OpError](err)
	return ok && alert.Op == "remote error" && strings.Contains(alert.Err.Error(), "certificate")
}
