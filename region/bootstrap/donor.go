package bootstrap

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"time"
)

// newClient returns a client that does not reuse connections.
func newClient(cfg Config) *http.Client {
	return &http.Client{Transport: &http.Transport{
		DialContext:           cfg.Dial,
		ResponseHeaderTimeout: cfg.ResponseTimeout,
		DisableKeepAlives:     true,
	}}
}

// requestSnapshot requests donor's snapshot, and returns the response body. The caller must close it.
func (s *Bootstrapper) requestSnapshot(ctx context.Context, donor string) (io.ReadCloser, error) {
	u := url.URL{
		Scheme: "http", Host: s.cfg.Address(donor), Path: "/snapshot",
		RawQuery: url.Values{"for": {s.cfg.Region}}.Encode(),
	}
	ctx, cancel := context.WithCancelCause(ctx)
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, u.String(), nil)
	if err != nil {
		cancel(nil)
		return nil, err
	}
	resp, err := s.client.Do(req)
	if err != nil {
		cancel(nil)
		return nil, err
	}
	body := &idleTimeoutBody{resp.Body, cancel, s.cfg.IdleTimeout}
	if resp.StatusCode != http.StatusOK {
		defer body.Close()
		reason, _ := io.ReadAll(io.LimitReader(body, 512)) // if the body is unreadable, the status is enough
		return nil, fmt.Errorf("%s responded with %s: %s", u.String(), resp.Status, strings.TrimSpace(string(reason)))
	}
	return body, nil
}

// idleTimeoutBody is a response body whose Read fails after blocking for timeout. Time between reads does not count.
type idleTimeoutBody struct {
	io.ReadCloser
	cancel  context.CancelCauseFunc // cancels the HTTP request
	timeout time.Duration
}

func (s *idleTimeoutBody) Read(b []byte) (int, error) {
	silent := time.AfterFunc(s.timeout, func() { s.cancel(fmt.Errorf("the donor sends nothing more: for %s", s.timeout)) })
	defer silent.Stop()
	return s.ReadCloser.Read(b)
}

func (s *idleTimeoutBody) Close() error {
	s.cancel(nil)
	return s.ReadCloser.Close()
}
