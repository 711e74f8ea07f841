package api

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"slices"

	"github.com/google/uuid"

	"github.com/pangea-db/pangea/region"
)

// startErasure serves POST /erasures. It commits a request to permanently erase a person's data. The request
// replicates, and every region executes it (I17).
func (c *httpCall) startErasure() error {
	if c.options.hasExpiryOrCondition() {
		return problemUnprocessable.withDetail("Leave out X-Expires, If-Match and If-None-Match: an erasure begins at once, whatever exists.")
	}
	subject, err := c.readErasureSubject()
	if err != nil {
		return err
	}
	c.key = uuid.NewString()
	result, err := c.commit(region.Write{Op: region.StartErasure, Erasure: &region.Erasure{Stage: region.StageDeleting, Subject: subject, Matched: c.countErasureMatches(subject)}})
	if p := (*problem)(nil); errors.As(err, &p) && p.problemType == problemNotAcknowledged {
		p.batchLineOrErasureID, p.detail = result.Value, "The order is committed here, but too few peers have stored it in time: it is lost if this region is. Ask for it by its id, or order it again."
	}
	if err != nil {
		return err
	}
	c.req.Response.Header.Set("Location", "/erasures/"+result.Value)
	c.responseBody = append(c.appendVersionVector(appendJSONString(append(c.responseBody[:0], `{"id":`...), result.Value)), '}')
	c.send(http.StatusAccepted, contentJSON)
	return nil
}

// countErasureMatches counts the records under the keys and prefixes that are to be erased. It returns nil if counting fails,
// because the erasure must proceed anyway.
func (c *httpCall) countErasureMatches(subject region.Subject) *region.ErasureMatchCounts {
	ctx, cancel := context.WithTimeout(c.ctx, c.api.cfg.RequestTimeout/2)
	defer cancel()
	if m, err := c.api.CountErasureMatches(ctx, subject); err == nil {
		return &m
	}
	return nil
}

// previewErasure counts the records that an erasure with the same request body would match.
func (c *httpCall) previewErasure() error {
	subject, err := c.readErasureSubject()
	if err != nil {
		return err
	}
	m, err := c.api.CountErasureMatches(c.ctx, subject)
	if err != nil {
		return err
	}
	return c.respondJSON(struct {
		Matched region.ErasureMatchCounts `json:"matched"`
		Warning string                    `json:"warning,omitempty"`
	}{m, m.Warning()})
}

func (c *httpCall) readErasureSubject() (s region.Subject, err error) {
	if len(c.body) > maxBodyBytes {
		return s, problemTooLarge.withDetail("Send at most %d bytes.", maxBodyBytes)
	}
	if c.compactBody, err = compactJSON(c.compactBody, c.body); err != nil {
		return s, err
	}
	if s, err = parseSubject(c.compactBody); err != nil {
		return s, err
	}
	return s, c.checkErasureResidency(slices.Concat(s.Prefixes, s.Keys))
}

// ParseErasureSubject parses the body of POST /erasures. ok is false if a region would reject the body.
func ParseErasureSubject(body []byte) (s region.Subject, ok bool) {
	doc, err := compactJSON(nil, body)
	if err == nil {
		s, err = parseSubject(doc)
	}
	return s, err == nil
}

func parseSubject(doc []byte) (s region.Subject, err error) {
	found, err := parseObject(doc, "prefixes", "keys")
	if err != nil {
		return s, err
	}
	if s.Prefixes, err = parseNames("prefixes", found[0]); err != nil {
		return s, err
	}
	if s.Keys, err = parseNames("keys", found[1]); err != nil {
		return s, err
	}
	if n := len(s.Prefixes) + len(s.Keys); n == 0 || n > region.MaxPatternsPerErasure {
		return s, problemUnprocessable.withDetail(`Send 1 to %d prefixes and keys, such as {"prefixes":["person/42/"],"keys":["cart:42"]}.`, region.MaxPatternsPerErasure)
	}
	if at := slices.IndexFunc(s.Prefixes, func(p string) bool { return !region.IsErasurePrefix(p) }); at >= 0 {
		return s, problemUnprocessable.withDetail("Send prefixes that end with a / after something else, unlike %.64q: person/4 would also match person/42.", s.Prefixes[at])
	}
	return s, nil
}

// parseNames parses a JSON member that must be an array of names, null, or absent.
func parseNames(member string, raw []byte) (names []string, err error) {
	var items []json.RawMessage
	if raw != nil && json.Unmarshal(raw, &items) != nil {
		return nil, problemUnprocessable.withDetail("Send %q as an array of strings.", member)
	}
	for _, item := range items {
		name, ok := unquoteName(item)
		if !ok {
			return nil, problemUnprocessable.withDetail("Send %q as strings of 1 to %d bytes of UTF-8 without control characters.", member, maxNameBytes)
		}
		names = append(names, name)
	}
	return names, nil
}

// checkErasureResidency rejects an erasure with keys or prefixes that are pinned to another region, or to two different
// regions.
func (c *httpCall) checkErasureResidency(keys []string) error {
	pins, first, home := c.api.cfg.Topology().Pins, "", ""
	for _, key := range keys {
		switch _, at := pins.Find(key); {
		case at == "" || at == home:
		case home == "":
			first, home = key, at
		default:
			return problemUnprocessable.withDetail("Send two erasures: some of these keys are pinned to %s, and some to %s.", home, at)
		}
	}
	return c.api.checkKeyResidency(first)
}

func (c *httpCall) getErasure() error {
	status, known, err := c.api.ErasureStatus(c.ctx, c.key)
	if err != nil {
		return err
	}
	if !known {
		return problemRecordNotFound.withDetail("This region knows no such erasure. If it was just ordered elsewhere, send the X-Version-Vector of that response as X-Min-Version-Vector.")
	}
	return c.respondJSON(status)
}

func (c *httpCall) listErasures() error {
	list, more, err := c.api.UnfinishedErasures(c.ctx)
	if err != nil {
		return err
	}
	return c.respondJSON(struct {
		Erasures []region.ErasureStatus `json:"erasures"`
		More     bool                   `json:"more"`
	}{append([]region.ErasureStatus{}, list...), more})
}
