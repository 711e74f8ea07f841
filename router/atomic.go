package router

import (
	"bytes"
	"maps"
	"net/http"
	"slices"

	"github.com/pangea-db/pangea/internal/request"
	data "github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/contract"
)

// atomicity is the parsed value of a batch's query parameter "atomic".
type atomicity uint8

const (
	nonAtomicBatch     atomicity = iota
	malformedAtomicity           // the parameter has an invalid value, which older regions would ignore instead of rejecting
	atomicBatch
)

// parseAtomicity parses the query of a request for /batch.
func parseAtomicity(uri []byte) atomicity {
	_, query, _ := bytes.Cut(uri, []byte("?"))
	switch atomic, err := contract.ParseAtomic(string(query)); {
	case err != nil:
		return malformedAtomicity
	case atomic:
		return atomicBatch
	}
	return nonAtomicBatch
}

// hasClaimThatPreventsDuplicates reports whether an atomic batch can safely be retried in another region. The batch
// must claim a unique name and not otherwise write it, so that a second execution finds the name taken. The client must
// not have set X-Only-Region.
func (f *proxyRequest) hasClaimThatPreventsDuplicates() bool {
	if f.atomic != atomicBatch || f.clientRestrictsRegion() {
		return false
	}
	claimed := map[string]bool{} // for each unique name, whether the batch claims it and has no other write of it
	f.anyBodyLineMatches(func(text []byte) bool {
		if op := contract.PeekOperation(text); op.WritesHandle() {
			name, ok := parseBatchLine(text).Key()
			name = data.NormalizeHandleName(name)
			_, again := claimed[name]
			claimed[name] = ok && !again && op.Op == data.ClaimHandle
		}
		return false
	})
	return slices.Contains(slices.Collect(maps.Values(claimed)), true)
}

// resolvesUnknownOutcome reports whether the response to a retried atomic batch shows if the batch has committed. Only
// a success does, or a conflict that names the holder of the claimed name.
func (a *response) resolvesUnknownOutcome() bool {
	status := a.resp.StatusCode()
	return status == http.StatusOK || status == http.StatusConflict && parseProblem(a.bufferedBody).Name() == "taken"
}

// checkAtomicBatchResidency refuses an atomic batch, and returns false, if any of its keys is pinned to a region other than the
// router's own.
func (f *proxyRequest) checkAtomicBatchResidency() bool {
	if f.atomic != atomicBatch || len(f.Pins()) == 0 {
		return true
	}
	first, other := f.findPinnedKeyProblems()
	switch {
	case other.Home != "":
		other.Problem = request.Problem{
			Status: http.StatusUnprocessableEntity, Type: "/problems/impossible", Title: "The request is well-formed but invalid",
			Detail: "Send keys of one home in an atomic batch: this one has keys that are pinned to " + first.Home + " and to " + other.Home + ".",
		}
		writeProblem(f.req, other.Status, other)
	case first.Home != "" && first.Home != f.cfg.Region:
		writeProblem(f.req, first.Status, first)
	default:
		return true
	}
	return false
}

// batchLineProblem is an error response that identifies the refused write of an atomic batch by its line number.
type batchLineProblem struct {
	request.Problem
	Line int     `json:"line"`
	ID   *string `json:"id,omitempty"`
}

// findPinnedKeyProblems returns error responses for up to two writes of a batch. One is for the first key that is
// pinned to a region, and one for the first key pinned to a different region. Unused results are zero.
func (f *proxyRequest) findPinnedKeyProblems() (firstPinned, pinnedToSecondRegion batchLineProblem) {
	n := 0
	f.anyBodyLineMatches(func(text []byte) bool {
		n++
		line := parseBatchLine(text)
		key, _ := line.Key()
		prefix, home := f.Pins().Find(key)
		if home == "" || home == firstPinned.Home || line.Operation.WritesHandle() {
			return false
		}
		p := batchLineProblem{pinnedKeyProblem(prefix, home), n, line.Option("id")}
		if firstPinned.Home == "" {
			firstPinned = p
			return false
		}
		pinnedToSecondRegion = p
		return true
	})
	return firstPinned, pinnedToSecondRegion
}
