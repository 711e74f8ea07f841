package api

import (
	"fmt"
	"time"

	"github.com/pangea-db/pangea/internal/atomicfile"
)

const (
	// DrainHeader is the /readyz response header with the last order to /drain: "true" or "false", and its time. Routers
	// follow each order once.
	DrainHeader = "X-Drained"
	// StoppingHeader marks the 503 responses to /readyz and to writes of a region that is shutting down, but still replicates.
	StoppingHeader = "X-Stopping"
)

// setDrained serves POST and DELETE of /drain.
func (c *httpCall) setDrained() error {
	if c.caller.IsRouter { // Routers before 0.4 forward this route for any writer.
		return problemForbidden.withDetail("Send this request to the region itself, as pangea drain does.")
	}
	if err := c.checkOriginAndContentType(); err != nil {
		return err
	}
	mark := fmt.Sprintf("%t; since=%s", c.req.IsPost(), time.Now().UTC().Format(time.RFC3339Nano))
	if file := c.api.cfg.DrainFile; file != "" {
		if err := atomicfile.Write(file, []byte(mark), 0o600); err != nil {
			return problemNotReady.withDetail("Make the region's data directory writable, and try again: %v.", err)
		}
	}
	c.api.drainMark.Store(mark)
	return c.respondJSON(map[string]any{"region": c.api.cfg.Region, "drained": c.req.IsPost()})
}
