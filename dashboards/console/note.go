package console

import (
	"context"
	"fmt"
	"io"
	"net/http"

	"github.com/pangea-db/pangea/internal/problem"
	"github.com/pangea-db/pangea/internal/request"
	data "github.com/pangea-db/pangea/region"
)

const demoTextKey = "console:note"

// serveDemoText responds with one region's copy of the console's shared demo text.
func (c *Console) serveDemoText(w http.ResponseWriter, r *http.Request) {
	c.forwardDemoTextRequest(w, r, request.Read("text", demoTextKey))
}

// serveDemoTextEdit edits the shared demo text in one region. The body is the same as for POST /text/{key}/splice.
func (c *Console) serveDemoTextEdit(w http.ResponseWriter, r *http.Request) {
	edit, err := io.ReadAll(http.MaxBytesReader(w, r.Body, data.MaxTextEditBytes))
	if err != nil {
		problem.Write(w, http.StatusRequestEntityTooLarge, "too-large", fmt.Sprintf("Send an edit of at most %d bytes.", data.MaxTextEditBytes))
		return
	}
	splice := request.Splice(demoTextKey, request.Edit{})
	splice.Body, splice.IdempotencyKey = edit, r.Header.Get("Idempotency-Key")
	c.forwardDemoTextRequest(w, r, splice)
}

// forwardDemoTextRequest sends a request to the region named in the path, and copies the response. It bypasses the
// simulated network, so it works during an injected partition.
func (c *Console) forwardDemoTextRequest(w http.ResponseWriter, r *http.Request, regionRequest request.Request) {
	region, err := c.topology.Region(r.PathValue("region"))
	if err != nil {
		problem.Write(w, http.StatusNotFound, "no-region", err.Error())
		return
	}
	ctx, cancel := context.WithTimeout(r.Context(), replyTimeout)
	defer cancel()
	resp, body, err := regionRequest.Send(ctx, &http.Client{Transport: &http.Transport{DialContext: c.cfg.dialer(c.topology), DisableKeepAlives: true}}, "http://"+region.HTTP)
	if err != nil {
		problem.Write(w, http.StatusGatewayTimeout, "unknown-outcome",
			fmt.Sprintf("%s does not respond (%s). An edit may have taken effect: repeat it with the same Idempotency-Key.", region.Name, shortErrorMessage(err)))
		return
	}
	w.Header().Set("Content-Type", resp.Header.Get("Content-Type"))
	w.WriteHeader(resp.StatusCode)
	_, _ = w.Write(body) // fails only if the client has disconnected
}
