package search

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"net/http"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/gen/client"
	"github.com/pangea-db/pangea/region"
)

// SearchHTTPResponses sends a GET request for each path, and collects the marker strings in the responses.
func (t MarkerPrefix) SearchHTTPResponses(c *client.Client, found MarkerSet, paths ...string) error {
	for _, path := range paths {
		body, _, err := c.Fetch(path)
		if err != nil {
			return err
		}
		t.FindMarkers(body, found)
	}
	return nil
}

// errLogTrimmed indicates that the requested log entries have been trimmed.
var errLogTrimmed = errors.New("gone (410)")

// SearchReplicationLogs looks for marker strings in all log entries that a region serves at /log, including those replicated from
// other regions.
func (t MarkerPrefix) SearchReplicationLogs(c *client.Client, found MarkerSet) error {
	var status region.Status
	if err := c.Get("/status", &status); err != nil {
		return err
	}
	stored, err := crdt.ParseVector(status.StoredVector)
	for log, last := range stored {
		err = errors.Join(err, t.searchLogRange(c, log, 1, last, found))
	}
	return err
}

// searchLogRange looks for marker strings in the log entries with sequence numbers in [from, last]. If the log has been
// trimmed, it finds the first retained entry by bisection.
func (t MarkerPrefix) searchLogRange(c *client.Client, log crdt.Origin, from, last uint64, found MarkerSet) error {
	for from <= last {
		n, err := t.searchLogPage(c, log, from, found)
		if errors.Is(err, errLogTrimmed) {
			middle := from + (last-from+1)/2
			if n, err = t.searchLogPage(c, log, middle, found); errors.Is(err, errLogTrimmed) {
				from = middle + 1
				continue
			}
			if err == nil {
				err = t.searchLogRange(c, log, from+1, middle-1, found)
			}
			from = middle
		}
		if err != nil || n == 0 {
			return err
		}
		from += n
	}
	return nil
}

// searchLogPage searches one page of a log, and returns the number of entries in the page.
func (t MarkerPrefix) searchLogPage(c *client.Client, log crdt.Origin, from uint64, found MarkerSet) (n uint64, err error) {
	body, status, err := c.Fetch(fmt.Sprintf("/log/%s?from=%d.%d", log.Region, log.Epoch, from))
	if status == http.StatusGone {
		return 0, errLogTrimmed
	}
	if err != nil {
		return 0, err
	}
	t.FindMarkers(body, found)
	for frames := bufio.NewReader(bytes.NewReader(body)); ; n++ {
		if _, err := region.ReadFrame(frames); errors.Is(err, io.EOF) {
			return n, nil
		} else if err != nil {
			return n, fmt.Errorf("read the log %s from %d: %w", log, from, err)
		}
	}
}
