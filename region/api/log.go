package api

import (
	"bufio"
	"errors"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

const (
	maxLogPageBytes = 8 << 20  // size limit of a log page; its last entry may exceed the limit
	logBufferBytes  = 64 << 10 // size of the write buffer for a log page
)

// getLog responds with a page of length-prefixed log entries, starting at ?from=epoch.seq. An empty page means that the
// region has no further entries.
func (c *httpCall) getLog(query url.Values) error {
	if !c.api.Positions.RegionExists(c.key) {
		return problemNoRoute.withDetail("Ask for the log of a region: %.32q is unknown, and topology.yaml has %v.", c.key, c.api.cfg.Topology().RegionNames())
	}
	origin, from, err := parseLogPosition(c.key, query.Get("from"))
	if err != nil {
		return err
	}
	if query.Get("gap") == "1" && c.key == c.api.cfg.Region {
		c.api.cfg.OnStreamGap(from)
	}
	c.ctx = c.api.deadlines.withTimeout(c.api.cfg.RequestTimeout, c.startedAt)
	records, err := c.api.ReadLog(c.ctx, origin, from, maxLogPageBytes)
	if errors.Is(err, region.ErrTrimmed) {
		return problemLogTrimmed.withDetail("Ask another region, or take a snapshot: entry %d of %s is no longer kept.", from, origin)
	}
	if err != nil {
		return err
	}
	c.setHeaders(http.StatusOK, contentBinary)
	c.req.Response.Header.Set("X-Log-Origin", origin.String())
	return c.streamOrBuffer(func(w io.Writer) error { return writeLogPage(w, records) })
}

func writeLogPage(w io.Writer, records []region.EncodedEntry) error {
	page := bufio.NewWriterSize(w, logBufferBytes)
	for _, record := range records {
		if err := region.WriteFrame(page, record.Payload); err != nil {
			return err
		}
	}
	return page.Flush()
}

// parseLogPosition parses "epoch.seq". Both numbers start at 1.
func parseLogPosition(name, from string) (crdt.Origin, uint64, error) {
	epoch, seq, _ := strings.Cut(from, ".")
	e, err := strconv.ParseUint(epoch, 10, 32)
	s, err2 := strconv.ParseUint(seq, 10, 63)
	if err != nil || err2 != nil || e == 0 || s == 0 {
		return crdt.Origin{}, 0, problemMalformed.withDetail("Use ?from=epoch.seq, such as ?from=1.17, not %.32q.", from)
	}
	return crdt.Origin{Region: name, Epoch: uint32(e)}, s, nil
}
