package api

import (
	"context"
	"errors"
	"net/http"
	"uuid"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/contract"
	"github.com/pangea-db/pangea/region/service"
)

// startErasure serves POST /erasures. It commits a request to permanently erase a person's data. The request
// replicates, and every region executes it (I17).
func (c *httpCall) startErasure() error {
	if c.options.HasExpiryOrCondition() {
		return problemUnprocessable.withDetail("Leave out X-Expires, If-Match and If-None-Match: an erasure begins at once, whatever exists.")
	}
	subject, err := c.readErasureSubject()
	if err != nil {
		return err
	}
	c.key = uuid.New().String()
	result, err := c.commit(&region.Write{Op: region.StartErasure, Erasure: &region.Erasure{Stage: region.StageDeleting, Subject: subject, Matched: c.countErasureMatches(subject)}})
	if errors.Is(err, service.ErrNotAcknowledged) && !errors.Is(err, service.ErrMayBeLost) {
		p := c.asProblem(err)
		p.detail = "The order is committed here, but too few peers have stored it in time: it is lost if this region is. Ask for it by its id, or order it again."
		p.batchLineOrErasureID = result.Value
		return p
	}
	if err != nil {
		return err
	}
	c.req.Response.Header.Set("Location", "/erasures/"+result.Value)
	c.responseBody = appendJSONString(append(c.responseBody[:0], `{"id":`...), result.Value)
	return c.finishJSONResponse(http.StatusAccepted, region.Erasures)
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
	if len(c.body) > contract.MaxBodyBytes {
		return s, problemTooLarge.withDetail("Send at most %d bytes.", contract.MaxBodyBytes)
	}
	if s, err = contract.ParseErasureSubject(c.body); err != nil {
		return s, err
	}
	return s, c.api.service.CheckErasure(s)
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
