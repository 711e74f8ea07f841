package console

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"unicode/utf8"

	"github.com/pangea-db/pangea/internal/problem"
	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/topology"
)

// Limits on the conflicts (lost writes) that the console reads and shows.
const (
	maxConflictsShown    = 8   // the maximum number of conflicts shown per snapshot or per record
	maxValueBytesShown   = 200 // longer values are truncated for display
	maxFieldDiffsShown   = 8   // the maximum number of differing fields shown per conflict
	conflictPageSize     = 25  // the number of conflicts that one request reads
	maxConflictsSearched = 500 // how many of a region's newest conflicts are searched for one record
)

func conflictForDisplay(in string, c region.Conflict) Conflict {
	return Conflict{
		ID: c.ID.String(), Region: in, At: c.At, Class: c.Class, Key: c.Key, Field: c.Field, Reason: c.Reason,
		Loser: ConflictSide{c.Loser.Origin, truncate(string(c.Loser.Value))}, Winner: ConflictSide{c.Winner.Origin, truncate(string(c.Winner.Value))},
		Fields: differingFields(c.Loser.Value, c.Winner.Value),
	}
}

// differingFields returns the members in which two JSON values differ, if both are objects.
func differingFields(lostValue, wonValue json.RawMessage) (fields []FieldDiff) {
	var lost, won map[string]json.RawMessage
	if json.Unmarshal(lostValue, &lost) != nil || json.Unmarshal(wonValue, &won) != nil || lost == nil || won == nil {
		return nil
	}
	all := maps.Clone(lost)
	maps.Copy(all, won)
	for _, name := range slices.Sorted(maps.Keys(all)) {
		if !bytes.Equal(lost[name], won[name]) && len(fields) < maxFieldDiffsShown {
			fields = append(fields, FieldDiff{truncate(name), truncate(string(lost[name])), truncate(string(won[name]))})
		}
	}
	return fields
}

func truncate(text string) string {
	if len(text) <= maxValueBytesShown {
		return text
	}
	end := maxValueBytesShown
	for !utf8.RuneStart(text[end]) {
		end--
	}
	return text[:end] + "…"
}

// newestConflicts sorts the conflicts by time, and returns at most maxConflictsShown of the newest. The result is never
// nil.
func newestConflicts(all []Conflict) []Conflict {
	slices.SortStableFunc(all, func(a, b Conflict) int { return b.At.Compare(a.At) })
	return append([]Conflict{}, all[:min(len(all), maxConflictsShown)]...)
}

// serveConflicts responds with the writes to one record that were overwritten by concurrent writes.
func (c *Console) serveConflicts(w http.ResponseWriter, r *http.Request) {
	class, ok := parseClassParam(w, r)
	if !ok {
		return
	}
	key := r.URL.Query().Get("key")
	ctx, cancel := context.WithTimeout(r.Context(), replyTimeout)
	defer cancel()
	writeJSON(w, newestConflicts(slices.Concat(forEachRegion(c.topology.Regions, func(in topology.Region) []Conflict { return c.findConflicts(ctx, in, class.String(), key) })...)))
}

// findConflicts searches a region's newest conflicts for those of one record. If a request fails, it returns what it
// has found so far.
func (c *Console) findConflicts(ctx context.Context, in topology.Region, class, key string) (found []Conflict) {
	before := ""
	for searched := 0; searched < maxConflictsSearched && len(found) < maxConflictsShown; searched += conflictPageSize {
		var page struct{ Conflicts []region.Conflict }
		err := request.GetJSON(ctx, c.client, "http://"+in.HTTP, fmt.Sprintf("/conflicts?limit=%d%s", conflictPageSize, before), &page)
		for _, conflict := range page.Conflicts {
			if conflict.Class == class && conflict.Key == key {
				found = append(found, conflictForDisplay(in.Name, conflict))
			}
			before = "&before=" + conflict.ID.String()
		}
		if err != nil || len(page.Conflicts) < conflictPageSize {
			break
		}
	}
	return found
}

// serveRestoreLostWrite reapplies a write that lost a conflict, in the region that originally accepted the write.
func (c *Console) serveRestoreLostWrite(w http.ResponseWriter, r *http.Request) {
	id, err := region.ParseConflictID(r.PathValue("id"))
	if err != nil {
		problem.Write(w, http.StatusBadRequest, "malformed", "Name a lost write by its id, such as us-17.")
		return
	}
	in, err := c.topology.Region(id.Region)
	if err != nil {
		problem.Write(w, http.StatusNotFound, "no-region", err.Error())
		return
	}
	writeJSON(w, c.callRegion(r.Context(), in, request.Request{Method: http.MethodPost, Path: "/conflicts/" + id.String() + "/restore"}))
}
