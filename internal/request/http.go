package request

import (
	"bytes"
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

// maxAnswer is more than any answer has: a set of tags is the longest.
const maxAnswer = 64 << 20

// Send sends the request to a region or router once, and returns an answer that has been read.
func (r Request) Send(ctx context.Context, via *http.Client, base string) (*http.Response, []byte, error) {
	resp, err := r.Open(ctx, via, base)
	if err != nil {
		return nil, nil, err
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(io.LimitReader(resp.Body, maxAnswer))
	return resp, body, err
}

// Open is Send for a caller that reads and closes the body of the answer.
func (r Request) Open(ctx context.Context, via *http.Client, base string) (*http.Response, error) {
	req, err := http.NewRequestWithContext(ctx, r.Method, base+r.Path, bytes.NewReader(r.Body))
	if err != nil {
		return nil, err
	}
	// Not in the spelling by which net/http knows an Idempotency-Key: it would repeat the
	// request by itself, and a router may send the repeat to another region.
	for name, value := range map[string]string{
		"X-Ack": r.Ack, "X-Min-Version-Vector": r.MinVector, "X-Only-Region": r.Region, "idempotency-key": r.Once,
		"traceparent": r.TraceParent, "tracestate": r.TraceState,
	} {
		if value != "" {
			req.Header[name] = []string{value}
		}
	}
	if r.Expires != "" {
		req.Header.Set("X-Expires", r.Expires)
	}
	if r.IfMatch {
		req.Header.Set("If-Match", "*")
	}
	if r.Wait > 0 {
		req.Header.Add("Prefer", "wait="+strconv.Itoa(r.Wait))
	}
	if r.Minimal {
		req.Header.Add("Prefer", "return=minimal")
	}
	if len(r.Body) > 0 {
		req.Header.Set("Content-Type", "application/json")
	}
	return via.Do(req)
}

// Ask sends the request and reads the answer. Errors of the region are a *Problem.
func Ask(ctx context.Context, via *http.Client, base string, r Request) (Answer, error) {
	resp, body, err := r.Send(ctx, via, base)
	if err != nil {
		return Answer{}, withoutScheme(err)
	}
	return r.Read(resp, body)
}

// Page reads a page of a region or router that is JSON, such as /status.
func Page(ctx context.Context, via *http.Client, base, path string, into any) error {
	return Tell(ctx, via, http.MethodGet, base, path, into)
}

// Tell is Page with another method, for routes that change a router.
func Tell(ctx context.Context, via *http.Client, method, base, path string, into any) error {
	r := Request{Method: method, Path: path}
	resp, body, err := r.Send(ctx, via, base)
	if err != nil {
		return withoutScheme(err)
	}
	if resp.StatusCode != http.StatusOK {
		_, err := r.Parse(max(resp.StatusCode, http.StatusBadRequest), body)
		return err
	}
	if err := json.Unmarshal(body, into); err != nil {
		return fmt.Errorf("read %s: %w", path, err)
	}
	return nil
}

// withoutScheme removes http:// from the error of Send. Tools name each address so, and their dialer adds TLS if the world has it.
func withoutScheme(err error) error {
	if failed, ok := errors.AsType[*url.Error](err); ok {
		failed.URL = strings.TrimPrefix(failed.URL, "http://")
	}
	return err
}

// Direct returns a client that connects to regions and routers themselves, whatever HTTP_PROXY says, and
// anew for each request: who is asked may be killed next.
func Direct() *http.Client {
	return &http.Client{Transport: &http.Transport{DisableKeepAlives: true}}
}
