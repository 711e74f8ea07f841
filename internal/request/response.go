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

// Problem is the error response of a region or router (RFC 9457).
type Problem struct {
	Status   int    `json:"status"`
	Type     string `json:"type"` // "/problems/" followed by a stable name
	Title    string `json:"title"`
	Detail   string `json:"detail"`             // how to fix the problem
	Claimant string `json:"claimant,omitempty"` // the current holder of the requested handle (unique name)
	Owner    string `json:"owner,omitempty"`
	Home     string `json:"home,omitempty"`           // the region to which the key is pinned
	Prefix   string `json:"prefix,omitempty"`         // the key prefix by which the key is pinned to a region
	Text     string `json:"text,omitempty"`           // the record's current text, if an edit was refused because its base version is too old
	ID       string `json:"id,omitempty"`             // the ID of the erasure or batch line that the error concerns
	Vector   string `json:"version_vector,omitempty"` // the version vector of the state that the response reflects
	Region   string `json:"region,omitempty"`         // the region that holds the needed stock units or name reservation
	Level           // the stock's unit counts, if a purchase was refused
}

// Name returns the stable name of the problem, such as "taken".
func (p *Problem) Name() string { return p.Type[strings.LastIndexByte(p.Type, '/')+1:] }

// Foreign reports whether the response came from software other than Pangea, such as a proxy.
func (p *Problem) Foreign() bool { return !strings.HasPrefix(p.Type, "/problems/") }

// Is reports whether target is the Reason with the problem's name, for errors.Is.
func (p *Problem) Is(target error) bool {
	reason, ok := target.(Reason)
	return ok && string(reason) == p.Name()
}

// Reason is the name of a problem type, usable as the target of errors.Is.
type Reason string

func (r Reason) Error() string { return string(r) }

// NotReady means that the region is not serving requests at the moment.
const NotReady Reason = "not-ready"

// NotModified means that the record still has the entity tag that a read sent in If-None-Match.
const NotModified Reason = "not-modified"

func (p *Problem) Error() string { return fmt.Sprintf("%d %s: %s", p.Status, p.Title, p.Detail) }

// ParseResponse parses body as ParseBody does, and adds the values from the headers of resp.
func (r Request) ParseResponse(resp *http.Response, body []byte) (Response, error) {
	response, err := r.ParseBody(resp.StatusCode, body)
	response.Region, response.RetryAfter = resp.Header.Get("X-Served-By"), parseRetryAfter(resp.Header.Get("Retry-After"))
	response.HeaderVector = resp.Header.Get("X-Version-Vector")
	response.Expires, _ = time.Parse(time.RFC3339, resp.Header.Get("X-Expires")) // the zero time if the header is missing
	response.Vector = cmp.Or(response.Vector, response.HeaderVector)
	response.ETag = BareETag(cmp.Or(response.ETag, resp.Header.Get("ETag")))
	if changed := resp.Header.Get("X-Changed"); changed != "" {
		response.Changed = new(changed == "true")
	}
	return response, err
}

// parseRetryAfter parses a Retry-After header, which holds seconds or a date (RFC 9110, 10.2.3). It returns 0 for an
// invalid value.
func parseRetryAfter(header string) time.Duration {
	if seconds, err := strconv.Atoi(header); err == nil {
		return time.Duration(seconds) * time.Second
	}
	if at, err := http.ParseTime(header); err == nil {
		return time.Until(at)
	}
	return 0
}

// ParseBody parses the body of a response to the request. It returns a *Problem unless status is a success and the body
// is valid.
func (r Request) ParseBody(status int, body []byte) (a Response, err error) {
	p := &Problem{}
	switch {
	case status >= 400:
		if err = json.Unmarshal(body, p); err == nil && !p.Foreign() {
			if p.Status = status; p.Name() == "changed" {
				_ = json.Unmarshal(body, &a) // the problem also has the record's current value and entity tag
			} else if p.Name() == "not-caught-up" {
				_ = json.Unmarshal(body, &struct{ Unreachable *[]string }{&a.Unreachable})
			}
			return a, p
		}
	case status == http.StatusNotModified && r.IfNoneMatch != "" && r.IsRead():
		return a, NotModified
	case status/100 != 2: // a redirection: neither regions nor routers send one
	case r.PreferMinimalResponse && status == http.StatusNoContent:
		return a, nil
	case r.Path == batchPath, r.Path == atomicBatchPath, r.Path == multiReadPath:
		return Response{NDJSONBody: body}, nil
	case r.Decode != nil:
		if err = r.Decode(body, &a); err == nil {
			return a, nil
		}
	default:
		if err = json.Unmarshal(body, &a); err == nil {
			return a, nil
		}
	}
	return a, &Problem{Status: status, Type: "about:blank", Title: "the response is not Pangea's", Detail: fmt.Sprintf("%.200q", body)} // an unparsable response probably comes from a proxy
}
