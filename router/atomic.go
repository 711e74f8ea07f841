package router

import (
	"bytes"
	"encoding/json"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/pangea-db/pangea/internal/request"
	data "github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/api"
)

// atomicity is the meaning of the query parameter "atomic" of a batch.
type atomicity uint8

const (
	lineByLine         atomicity = iota
	malformedAtomicity           // an older build would ignore the parameter, so a region that supports atomic batches must validate it
	allOrNone
)

// atomicityOf parses the query of a request for /batch.
func atomicityOf(uri []byte) atomicity {
	_, raw, found := bytes.Cut(uri, []byte("?"))
	if !found {
		return lineByLine
	}
	query, err := url.ParseQuery(string(raw))
	if err != nil {
		return malformedAtomicity
	}
	for name, values := range query {
		if strings.EqualFold(name, "atomic") && (name != "atomic" || len(values) > 1) {
			return malformedAtomicity
		}
	}
	switch on, err := strconv.ParseBool(query.Get("atomic")); {
	case on:
		return allOrNone
	case err != nil && query.Has("atomic"):
		return malformedAtomicity
	}
	return lineByLine
}

// handleOp returns the op of a batch line if the line claims or releases a handle, and otherwise "".
func handleOp(text []byte) string {
	if !bytes.Contains(text, []byte("handle.")) && !bytes.Contains(text, []byte(`\u`)) {
		return ""
	}
	var members map[string]json.RawMessage
	var op string
	_ = json.Unmarshal(text, &members)
	if _ = json.Unmarshal(members["op"], &op); strings.HasPrefix(op, "handle.") {
		return op
	}
	return ""
}

// isGuardedByClaim reports whether the request is a write that can safely be retried in another region. That holds for
// an atomic batch in which some handle's only line is a claim, because a second execution finds the handle taken. A
// request with X-Only-Region does not qualify, because other regions refuse it.
func (f *proxyRequest) isGuardedByClaim() bool {
	if f.atomic != allOrNone || f.hasOnlyRegionHeader() {
		return false
	}
	claimed := map[string]bool{} // by handle name, whether the handle's only line is a claim
	f.anyLine(func(text []byte) bool {
		if op := handleOp(text); op != "" {
			name, ok := api.BatchLineKey(text)
			name = data.Fold(name)
			_, again := claimed[name]
			claimed[name] = ok && !again && op == "handle.put"
		}
		return false
	})
	return slices.Contains(slices.Collect(maps.Values(claimed)), true)
}

// isConclusive reports whether the response to a retry may be forwarded: it is a success, or names the holder of a
// handle. Any other refusal would imply that nothing was written, although the earlier attempt may have committed.
func (a *response) isConclusive() bool {
	status := a.resp.StatusCode()
	return status == http.StatusOK || status == http.StatusConflict && parseProblem(a.buffered).Name() == "taken"
}

// checkAtomicPins refuses an atomic batch, and returns false, if any of its keys is pinned to a region other than the
// router's own.
func (f *proxyRequest) checkAtomicPins() bool {
	if f.atomic != allOrNone || len(f.Pins()) == 0 {
		return true
	}
	first, other := f.pinnedLines()
	switch {
	case other.Home != "":
		other.Problem = request.Problem{
			Status: http.StatusUnprocessableEntity, Type: "/problems/impossible", Title: "The request is well-formed but invalid",
			Detail: "Send keys of one home in an atomic batch: this one has keys that are pinned to " + first.Home + " and to " + other.Home + ".",
		}
		refuseWith(f.req, other.Status, other)
	case first.Home != "" && first.Home != f.cfg.Region:
		refuseWith(f.req, first.Status, first)
	default:
		return true
	}
	return false
}

// lineProblem is an error response that identifies a line of an atomic batch.
type lineProblem struct {
	request.Problem
	Line int    `json:"line"`
	ID   string `json:"id,omitempty"`
}

// pinnedLines returns one problem for the first line with a pinned key, and one for the first line whose key is pinned
// to a different region. Each is zero if there is no such line.
func (f *proxyRequest) pinnedLines() (first, other lineProblem) {
	n := 0
	f.anyLine(func(text []byte) bool {
		n++
		key, _ := api.BatchLineKey(text)
		prefix, home := f.Pins().Find(key)
		if home == "" || home == first.Home || handleOp(text) != "" {
			return false
		}
		var line struct{ ID string }
		_ = json.Unmarshal(text, &line) // an id that is not a string is not echoed
		p := lineProblem{pinnedProblem(prefix, home), n, line.ID}
		if first.Home == "" {
			first = p
			return false
		}
		other = p
		return true
	})
	return first, other
}
