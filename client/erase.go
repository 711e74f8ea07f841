package client

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/pangea-db/pangea/internal/poll"
	"github.com/pangea-db/pangea/internal/request"
)

// Subject selects the data that an erasure permanently removes, typically one person's. It has 1 to 1,000 prefixes and
// keys, of at most 64 KiB as JSON. It must not mix keys that are pinned to different regions.
type Subject struct {
	// Prefixes must end with a slash. A prefix such as "user/7/" selects:
	//
	//   - the records whose key starts with the prefix;
	//   - the handles (unique names) whose name or claimant starts with the prefix;
	//   - the handles whose claimant is the prefix without its slash, "user/7".
	Prefixes []string
	// Keys select the records with exactly these keys, of every data type except handles (unique names).
	Keys []string
}

// Erasure describes the progress of an erasure.
type Erasure struct {
	ID string `json:"id"`
	// Done is set once the erased data is gone from the tables, logs, streams and conflict records of all regions.
	// Stage, WaitsFor and Detail are then zero.
	Done bool `json:"done"`
	// Stage is "deleting" while regions delete the selected records and refuse writes to them. It is then "aging" until
	// the log entries and idempotency records that still contain the data have expired.
	Stage    string   `json:"stage,omitempty"`
	WaitsFor []string `json:"waits_for,omitempty"` // the regions that the erasure is waiting for
	Detail   string   `json:"detail,omitempty"`    // a human-readable description of what the erasure is waiting for
	// Matched counts the selected records and names. It is nil if counting failed or the server is too old to count.
	Matched *Matched `json:"matched,omitempty"`
	Warning string   `json:"warning,omitempty"` // set if nothing matched
}

// Matched counts the records and handles (unique names) that an erasure selects, in the region that received the
// request. The erasure also deletes matching data that had not yet been replicated to that region.
type Matched struct {
	Records int  `json:"records"`
	Handles int  `json:"handles"`
	More    bool `json:"more,omitempty"` // the count was cut short after a second, so there may be more
	// Unmatched counts the prefixes and keys that matched nothing. It is 0 if More is set, or if nothing matched at
	// all.
	Unmatched int `json:"unmatched,omitempty"`
}

// PreviewErasure counts what Erase would remove, and erases nothing. It needs the role eraser. The error is
// ErrOlderBuild if all servers are too old to support previews.
func (c *Client) PreviewErasure(ctx context.Context, subject Subject) (Matched, error) {
	t := &call{request: request.Erase(subject.Prefixes, subject.Keys), keys: slices.Concat(subject.Prefixes, subject.Keys)}
	t.request.Path = request.ErasurePreviewPath
	if err := checkUTF8(t.keys...); err != nil {
		return Matched{}, fmt.Errorf("client: %w", err)
	}
	response, err := c.do(ctx, t)
	if err != nil {
		return Matched{}, err
	}
	var preview Erasure
	if err := json.Unmarshal(response.Value, &preview); err != nil || preview.Matched == nil {
		return Matched{}, fmt.Errorf("client: the response is not a preview: %.200q", response.Value)
	}
	return *preview.Matched, nil
}

// Erase starts the permanent removal of the selected data from all regions, and returns the id of the erasure. It needs
// the role eraser. It returns once a second region, if there is one, has stored the request. It accepts no option
// other than With.
//
// Starting the same erasure twice is harmless, so a request that gets no response is retried at the next address.
// ErrNotAcknowledged means that one region has committed the request, and the id is returned too. After ErrUnknown
// there is no id: call Erase again.
func (c *Client) Erase(ctx context.Context, subject Subject, opts ...Option) (id string, err error) {
	keys, o := slices.Concat(subject.Prefixes, subject.Keys), options{ack: Peer}
	if c.cfg.Ack == All {
		o.ack = All
	}
	if o = o.with(opts); o.idempotencyKey != "" || o.requiredFormat() != 0 {
		return "", errors.New("client: options other than With are not for erasures")
	}
	if err := checkUTF8(keys...); err != nil {
		return "", fmt.Errorf("client: %w", err)
	}
	t := &call{request: request.Erase(subject.Prefixes, subject.Keys), keys: keys, canRetryInAnyRegion: true}
	if err := o.apply(&t.request); err != nil {
		return "", err
	}
	response, err := c.do(ctx, t)
	if p := (*Problem)(nil); errors.Is(err, ErrNotAcknowledged) && errors.As(err, &p) {
		return p.ID, err
	}
	if err != nil && t.unknownOutcomeErr != nil && !errors.Is(err, ErrUnknown) { // the retry was refused, but the earlier attempt may have succeeded
		return "", &unknownOutcomeError{err}
	}
	e, err := parseErasure(response, err)
	return e.ID, err
}

// Erasure returns the progress of an erasure. The error is ErrNotFound if no responding region knows the id.
func (c *Client) Erasure(ctx context.Context, id string) (Erasure, error) {
	return parseErasure(c.do(ctx, &call{request: request.ErasureStatus(id)}))
}

// AwaitErasure polls each second until the erasure is done, a region refuses the request, or ctx ends. An erasure can
// take a day, so Config.Timeout does not limit the wait, and polling continues while no region responds. If changed is
// not nil, it is called with the first status and after each change of status.
func (c *Client) AwaitErasure(ctx context.Context, id string, changed func(Erasure)) error {
	for last := (Erasure{}); ; {
		asking, cancel := context.WithTimeout(ctx, c.cfg.Timeout)
		now, err := c.Erasure(asking, id)
		cancel()
		switch {
		case err != nil && ctx.Err() != nil:
			return ctx.Err()
		case errors.Is(err, context.DeadlineExceeded):
			now = Erasure{ID: id, Stage: last.Stage, Detail: "No region says how far the erasure has come."}
		case err != nil:
			return err
		}
		if changed != nil && !now.equal(last) {
			changed(now)
		}
		if last = now; now.Done {
			return nil
		}
		if !poll.Sleep(ctx, time.Second) {
			return ctx.Err()
		}
	}
}

func (e Erasure) equal(f Erasure) bool {
	return e.Done == f.Done && e.Stage == f.Stage && e.Detail == f.Detail && slices.Equal(e.WaitsFor, f.WaitsFor)
}

// isErasure reports whether the request starts, previews or queries an erasure.
func (t *call) isErasure() bool { return request.IsErasurePath(t.request.Path) }

// parseErasureResponse parses the HTTP response to an erasure request. It returns the whole body as the Value.
func (e *endpoint) parseErasureResponse(resp *http.Response, body []byte) (request.Response, error) {
	response, err := request.Request{}.ParseResponse(resp, body)
	if errors.Is(err, request.Reason("no-route")) {
		err = fmt.Errorf("%w: the region at %s knows no erasures", ErrOlderBuild, e.address)
	} else if errors.Is(err, request.Reason("wrong-method")) {
		err = fmt.Errorf("%w: the region at %s cannot preview an erasure; upgrade it", ErrOlderBuild, e.address)
	}
	response.Value = body
	return response, err
}

func parseErasure(response request.Response, err error) (Erasure, error) {
	if err != nil {
		return Erasure{}, err
	}
	var parsed struct {
		Erasure
		Status string `json:"status"`
	}
	if err := json.Unmarshal(response.Value, &parsed); err != nil || parsed.ID == "" {
		return Erasure{}, fmt.Errorf("client: the response is not about an erasure: %.200q", response.Value)
	}
	parsed.Done = parsed.Status == "done"
	return parsed.Erasure, nil
}
