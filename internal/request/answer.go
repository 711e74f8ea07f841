package request

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"
)

// Problem is an error as a region or router answers it (RFC 9457).
type Problem struct {
	Status   int    `json:"status"`
	Type     string `json:"type"` // /problems/ and a name that stays
	Title    string `json:"title"`
	Detail   string `json:"detail"`             // what to do
	Claimant string `json:"claimant,omitempty"` // who holds the handle that another wanted
	Owner    string `json:"owner,omitempty"`
	Home     string `json:"home,omitempty"`           // the region that a pinned key stays in
	Prefix   string `json:"prefix,omitempty"`         // of such keys
	Text     string `json:"text,omitempty"`           // the present one, after an edit of an outdated version
	ID       string `json:"id,omitempty"`             // of an erasure that was not acknowledged, or of a line of a batch
	Vector   string `json:"version_vector,omitempty"` // what the answer shows
	Region   string `json:"region,omitempty"`         // that has the rights to a stock, or has reserved a handle
	Level           // of a stock that lacks pieces
}

// Name is the stable name of the problem, such as "taken".
func (p *Problem) Name() string { return p.Type[strings.LastIndexByte(p.Type, '/')+1:] }

// Foreign reports whether the answer came from something else, such as a proxy.
func (p *Problem) Foreign() bool { return !strings.HasPrefix(p.Type, "/problems/") }

// Is makes errors.Is find the reason.
func (p *Problem) Is(target error) bool {
	reason, ok := target.(Reason)
	return ok && string(reason) == p.Name()
}

// Reason is the name of a problem, as an error to compare with.
type Reason string

func (r Reason) Error() string { return string(r) }

// NotReady says that the region does not serve at present.
const NotReady Reason = "not-ready"

func (p *Problem) Error() string { return fmt.Sprintf("%d %s: %s", p.Status, p.Title, p.Detail) }

// Read reads an answer with its header, which has the region, and the vector also if the body has none.
func (r Request) Read(resp *http.Response, body []byte) (Answer, error) {
	answer, err := r.Parse(resp.StatusCode, body)
	answer.Region, answer.RetryAfter = resp.Header.Get("X-Served-By"), retryAfter(resp.Header.Get("Retry-After"))
	answer.Shown = resp.Header.Get("X-Version-Vector")
	answer.Expires, _ = time.Parse(time.RFC3339, resp.Header.Get("X-Expires")) // zero without the header
	answer.Vector = cmp.Or(answer.Vector, answer.Shown)
	return answer, err
}

// retryAfter reads seconds or a date (RFC 9110, 10.2.3).
func retryAfter(header string) time.Duration {
	if seconds, err := strconv.Atoi(header); err == nil {
		return time.Duration(seconds) * time.Second
	}
	if at, err := http.ParseTime(header); err == nil {
		return time.Until(at)
	}
	return 0
}

// Parse reads the body of an answer with a status: a *Problem unless that is a success.
func (r Request) Parse(status int, body []byte) (a Answer, err error) {
	p := &Problem{}
	switch {
	case status >= 400:
		if err = json.Unmarshal(body, p); err == nil && !p.Foreign() {
			p.Status = status
			return a, p
		}
	case status/100 != 2: // a redirection: neither regions nor routers send one
	case r.Minimal && status == http.StatusNoContent:
		return a, nil
	case r.Path == batchPath, r.Path == atomicPath, r.Path == readPath:
		return Answer{Lines: body}, nil
	default:
		if err = json.Unmarshal(body, &a); err == nil {
			return a, nil
		}
	}
	return a, &Problem{Status: status, Type: "about:blank", Title: "the answer is not Pangea's", Detail: fmt.Sprintf("%.200q", body)} // a proxy said it
}
