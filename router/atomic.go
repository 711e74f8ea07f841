package router

import (
	"bytes"
	"encoding/json"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"github.com/pangea-db/pangea/internal/request"
	data "github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/api"
)

// atomicity is what the query of a batch asks for.
type atomicity uint8

const (
	lineByLine atomicity = iota
	unclear              // an older build would ignore it, and a region that knows atomic batches must judge
	allOrNone
)

// atomicityOf reads the query of a request for /batch.
func atomicityOf(uri []byte) atomicity {
	_, raw, found := bytes.Cut(uri, []byte("?"))
	if !found {
		return lineByLine
	}
	query, err := url.ParseQuery(string(raw))
	if err != nil {
		return unclear
	}
	for name, values := range query {
		if strings.EqualFold(name, "atomic") && (name != "atomic" || len(values) > 1) {
			return unclear
		}
	}
	switch on, err := strconv.ParseBool(query.Get("atomic")); {
	case on:
		return allOrNone
	case err != nil && query.Has("atomic"):
		return unclear
	}
	return lineByLine
}

// handleOp returns the op of a line that is for a handle; "" of any other line.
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

// happensOnce reports whether the request may be sent to several regions, although it writes: it is an atomic batch with a
// handle whose only line is a claim, and a second claim finds that taken. With X-Only-Region no other region would tell.
func (f *flight) happensOnce() bool {
	if f.atomic != allOrNone || f.namesRegion() {
		return false
	}
	claimed := map[string]bool{} // by the name of a handle: its only line is a claim
	f.anyLine(func(text []byte) bool {
		if op := handleOp(text); op != "" {
			name, ok := api.KeyIn(text)
			name = data.Fold(name)
			_, again := claimed[name]
			claimed[name] = ok && !again && op == "handle.put"
		}
		return false
	})
	for _, only := range claimed {
		if only {
			return true
		}
	}
	return false
}

// decides reports whether the answer to a repeat is worth passing on: a success, or who holds a handle. Any other refusal says
// that nothing was written, which nobody knows of the attempt before it.
func (a *answer) decides() bool {
	status := a.resp.StatusCode()
	return status == http.StatusOK || status == http.StatusConflict && readProblem(a.head).Name() == "taken"
}

// keepWhole is keep for an atomic batch, which is written at the home of its pinned keys.
func (f *flight) keepWhole() bool {
	if f.atomic != allOrNone || len(f.Pins()) == 0 {
		return true
	}
	first, other := f.pinnedLines()
	switch {
	case other.Home != "":
		other.Problem = request.Problem{
			Status: http.StatusUnprocessableEntity, Type: "/problems/impossible", Title: "The request makes no sense",
			Detail: "Send keys of one home in an atomic batch: this one has keys that stay in " + first.Home + " and in " + other.Home + ".",
		}
		refuseWith(f.req, other.Status, other)
	case first.Home != "" && first.Home != f.cfg.Region:
		refuseWith(f.req, first.Status, first)
	default:
		return true
	}
	return false
}

// lineProblem is the problem of a line of an atomic batch.
type lineProblem struct {
	request.Problem
	Line int    `json:"line"`
	ID   string `json:"id,omitempty"`
}

// pinnedLines returns the refusals of the first line with a pinned key, and of the first one with another home. They are zero
// if there is no such line.
func (f *flight) pinnedLines() (first, other lineProblem) {
	n := 0
	f.anyLine(func(text []byte) bool {
		n++
		key, _ := api.KeyIn(text)
		prefix, home := f.Pins().Find(key)
		if home == "" || home == first.Home || handleOp(text) != "" {
			return false
		}
		var line struct{ ID string }
		_ = json.Unmarshal(text, &line) // an id that is no text is not echoed
		p := lineProblem{pinned(prefix, home), n, line.ID}
		if first.Home == "" {
			first = p
			return false
		}
		other = p
		return true
	})
	return first, other
}
