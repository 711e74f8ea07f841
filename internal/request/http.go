package request

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"strings"
)

// maxResponseBytes limits the size of a response body. It is larger than any valid response.
const maxResponseBytes = 64 << 20

// Send sends the request once to the region or router at baseURL, and returns the response and its whole body.
func (r Request) Send(ctx context.Context, client *http.Client, baseURL string) (*http.Response, []byte, error) {
	resp, err := r.Open(ctx, client, baseURL)
	if err != nil {
		return nil, nil, err
	}
	defer resp.Body.Close()
	if n := resp.ContentLength; 0 < n && n <= maxResponseBytes {
		body := bytes.NewBuffer(make([]byte, 0, n+bytes.MinRead))
		_, err := body.ReadFrom(io.LimitReader(resp.Body, maxResponseBytes))
		return resp, body.Bytes(), err
	}
	body, err := io.ReadAll(io.LimitReader(resp.Body, maxResponseBytes))
	return resp, body, err
}

// Open is like Send, but the caller must read and close the response body.
func (r Request) Open(ctx context.Context, client *http.Client, baseURL string) (*http.Response, error) {
	req, err := http.NewRequestWithContext(ctx, r.Method, baseURL+r.Path, bytes.NewReader(r.Body))
	if err != nil {
		return nil, err
	}
	// net/http automatically retries requests that have an Idempotency-Key header. Lower case prevents that. A retry
	// could reach another region and be applied twice.
	for name, value := range map[string]string{
		"X-Ack": r.Ack, "X-Min-Version-Vector": r.MinVector, "X-Only-Region": r.Region, "idempotency-key": r.IdempotencyKey,
		"X-Expires": r.Expires, "traceparent": r.TraceParent, "tracestate": r.TraceState, "If-None-Match": quoteETag(r.IfNoneMatch),
	} {
		if value != "" {
			req.Header[name] = []string{value}
		}
	}
	if r.IfMatch || r.IfMatchETag != "" {
		req.Header.Set("If-Match", cmp.Or(quoteETag(r.IfMatchETag), "*"))
	}
	if r.NoVectorWait {
		req.Header.Add("Prefer", "vector-wait=0")
	}
	if r.WaitSeconds > 0 {
		req.Header.Add("Prefer", "wait="+strconv.Itoa(r.WaitSeconds))
	}
	if r.PreferMinimalResponse {
		req.Header.Add("Prefer", "return=minimal")
	}
	if len(r.Body) > 0 {
		req.Header.Set("Content-Type", "application/json")
	}
	return client.Do(req)
}

func quoteETag(tag string) string {
	if tag == "" || tag == "*" {
		return tag
	}
	return `"` + tag + `"`
}

// BareETag returns an entity tag without its quotes, and without the prefix of the weak form.
func BareETag(tag string) string { return strings.Trim(strings.TrimPrefix(tag, "W/"), `"`) }

// Do sends the request once and parses the response. An error response is returned as a *Problem.
func Do(ctx context.Context, client *http.Client, baseURL string, r Request) (Response, error) {
	resp, body, err := r.Send(ctx, client, baseURL)
	if err != nil {
		return Response{}, stripURLSchemeFromError(err)
	}
	return r.ParseResponse(resp, body)
}

// GetJSON fetches a JSON route of a region or router, such as /status, and decodes the response.
func GetJSON(ctx context.Context, client *http.Client, baseURL, path string, into any) error {
	return CallJSON(ctx, client, http.MethodGet, baseURL, path, into)
}

// CallJSON is like GetJSON, but uses the given method. It is for routes that change a router's state.
func CallJSON(ctx context.Context, client *http.Client, method, baseURL, path string, into any) error {
	body, err := Fetch(ctx, client, method, baseURL, path)
	if err != nil {
		return err
	}
	if err := json.Unmarshal(body, into); err != nil {
		return fmt.Errorf("read %s: %w", path, err)
	}
	return nil
}

// Fetch sends a request without a body, and returns the body of the response. Any status but 200 yields a *Problem.
func Fetch(ctx context.Context, client *http.Client, method, baseURL, path string) ([]byte, error) {
	r := Request{Method: method, Path: path}
	resp, body, err := r.Send(ctx, client, baseURL)
	if err == nil && resp.StatusCode != http.StatusOK {
		_, err = r.ParseBody(max(resp.StatusCode, http.StatusBadRequest), body)
	}
	return body, stripURLSchemeFromError(err)
}

// RootCause returns the innermost error that err wraps, such as "connection refused" for a failed request.
func RootCause(err error) error {
	for errors.Unwrap(err) != nil {
		err = errors.Unwrap(err)
	}
	return err
}

// stripURLSchemeFromError removes "http://" from the URL in err. It would mislead, because the dialer may add TLS.
func stripURLSchemeFromError(err error) error {
	if failed, ok := errors.AsType[*url.Error](err); ok {
		failed.URL = strings.TrimPrefix(failed.URL, "http://")
	}
	return err
}

// NewClientWithoutProxy returns an HTTP client that ignores HTTP_PROXY. It opens a new connection for each request, because the
// server may be killed between requests.
func NewClientWithoutProxy() *http.Client {
	return &http.Client{Transport: &http.Transport{DisableKeepAlives: true}}
}
