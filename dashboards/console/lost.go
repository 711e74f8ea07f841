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

// What is shown of lost writes. More may be lost in a second.
const (
	maxConflicts = 8   // of the newest, in a snapshot or of a record
	maxValue     = 200 // bytes of a value, which may have 64 KiB
	maxFields    = 8   // that differ
	lostPage     = 25  // conflicts that one request reads
	maxSearched  = 500 // of the newest of a region, for those of a record
)

func shown(in string, c region.Conflict) Conflict {
	return Conflict{
		ID: c.ID.String(), Region: in, At: c.At, Class: c.Class, Key: c.Key, Field: c.Field, Reason: c.Reason,
		Lost: Side{c.Lost.Origin, beginning(string(c.Lost.Value))}, Won: Side{c.Won.Origin, beginning(string(c.Won.Value))},
		Fields: differing(c.Lost.Value, c.Won.Value),
	}
}

// differing returns the members in which two values differ, if both are objects.
func differing(lostValue, wonValue json.RawMessage) (fields []Field) {
	var lost, won map[string]json.RawMessage
	if json.Unmarshal(lostValue, &lost) != nil || json.Unmarshal(wonValue, &won) != nil || lost == nil || won == nil {
		return nil
	}
	all := maps.Clone(lost)
	maps.Copy(all, won)
	for _, name := range slices.Sorted(maps.Keys(all)) {
		if !bytes.Equal(lost[name], won[name]) && len(fields) < maxFields {
			fields = append(fields, Field{beginning(name), beginning(string(lost[name])), beginning(string(won[name]))})
		}
	}
	return fields
}

func beginning(text string) string {
	if len(text) <= maxValue {
		return text
	}
	end := maxValue
	for !utf8.RuneStart(text[end]) {
		end--
	}
	return text[:end] + "…"
}

// newest sorts conflicts, and returns the first maxConflicts. It is never nil.
func newest(all []Conflict) []Conflict {
	slices.SortStableFunc(all, func(a, b Conflict) int { return b.At.Compare(a.At) })
	return append([]Conflict{}, all[:min(len(all), maxConflicts)]...)
}

// lost answers with the lost writes of a record.
func (c *Console) lost(w http.ResponseWriter, r *http.Request) {
	class, ok := classIn(w, r)
	if !ok {
		return
	}
	key := r.URL.Query().Get("key")
	ctx, cancel := context.WithTimeout(r.Context(), replyTimeout)
	defer cancel()
	send(w, newest(slices.Concat(inEach(c.top.Regions, func(in topology.Region) []Conflict { return c.search(ctx, in, class.String(), key) })...)))
}

// search finds the conflicts of a record among the newest of a region, as far as that answers.
func (c *Console) search(ctx context.Context, in topology.Region, class, key string) (found []Conflict) {
	before := ""
	for searched := 0; searched < maxSearched && len(found) < maxConflicts; searched += lostPage {
		var page struct{ Conflicts []region.Conflict }
		err := request.Page(ctx, c.client, "http://"+in.HTTP, fmt.Sprintf("/conflicts?limit=%d%s", lostPage, before), &page)
		for _, conflict := range page.Conflicts {
			if conflict.Class == class && conflict.Key == key {
				found = append(found, shown(in.Name, conflict))
			}
			before = "&before=" + conflict.ID.String()
		}
		if err != nil || len(page.Conflicts) < lostPage {
			break
		}
	}
	return found
}

// restore has the region of a lost write repeat it.
func (c *Console) restore(w http.ResponseWriter, r *http.Request) {
	id, err := region.ParseConflictID(r.PathValue("id"))
	if err != nil {
		problem.Write(w, http.StatusBadRequest, "malformed", "Name a lost write by its id, such as us-17.")
		return
	}
	in, err := c.top.Region(id.Region)
	if err != nil {
		problem.Write(w, http.StatusNotFound, "no-region", err.Error())
		return
	}
	send(w, c.ask(r.Context(), in, request.Request{Method: http.MethodPost, Path: "/conflicts/" + id.String() + "/restore"}))
}
