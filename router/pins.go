package router

import (
	"bytes"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"uuid"

	"github.com/pangea-db/pangea/internal/recordpath"
	"github.com/pangea-db/pangea/internal/request"
	data "github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/contract"
)

func (f *proxyRequest) parsedPath() recordpath.Path {
	return recordpath.Parse(string(f.req.Method()), f.path)
}

func (f *proxyRequest) isIndexQuery() bool { return f.route.Keys == contract.InIndexQuery }

func (f *proxyRequest) rawQuery() string {
	_, query, _ := bytes.Cut(f.req.Request.Header.RequestURI(), []byte("?"))
	return string(query)
}

// checkPathKeyResidency refuses the request, and returns false, if the key in the path is pinned to another region. If
// the key is pinned to the router's region, or cannot be determined, the request is restricted to the router's region.
func (f *proxyRequest) checkPathKeyResidency() bool {
	if len(f.Pins()) == 0 {
		return true
	}
	path := f.parsedPath()
	mayBeKey := false
	if f.route.Keys == contract.InSubject {
		_, err := uuid.Parse(path.EscapedKey)
		mayBeKey = err != nil // sent in place of an erasure's ID
	}
	key, err := path.Key()
	if f.route.Keys != contract.InPath && !mayBeKey {
		key, err = "", nil
	}
	switch prefix, home := f.Pins().Find(key); {
	case home != "" && home != f.cfg.Region:
		writeProblem(f.req, http.StatusMisdirectedRequest, pinnedKeyProblem(prefix, home))
		return false
	case home != "", err != nil, f.route.Pattern == "":
		f.restrictToOwnRegion()
	}
	return true
}

func pinnedKeyProblem(prefix, home string) request.Problem {
	return request.Problem{
		Status: http.StatusMisdirectedRequest, Type: "/problems/pinned", Title: "The key is pinned to another region",
		Detail: "Send the request to " + home + ", to which keys with the prefix " + prefix + " are pinned.", Home: home, Prefix: prefix,
	}
}

// restrictToOwnRegion excludes all regions except the router's own, by marking them as tried.
func (f *proxyRequest) restrictToOwnRegion() {
	f.ownRegionOnly = true
	for i, r := range f.table.regions {
		if r.name != f.cfg.Region {
			f.triedRegions = append(f.triedRegions, i)
		}
	}
}

// bodyHasPinnedKey reports whether the body may contain a key that is pinned to a region. Such a request may go only to
// the router's own region, because pinned data must not cross a region boundary.
func (f *proxyRequest) bodyHasPinnedKey() bool {
	switch {
	case len(f.Pins()) == 0:
		return false
	case f.route.Keys == contract.InBatchLines:
		return f.anyBodyLineMatches(func(text []byte) bool {
			line := parseBatchLine(text)
			key, ok := line.Key()
			prefix, _ := f.Pins().Find(key)
			return !ok || prefix != "" && !line.Operation.WritesHandle()
		})
	case f.route.Keys == contract.InReadLines:
		return f.anyBodyLineMatches(func(text []byte) bool {
			ref, _, err := contract.ParseReadLine(new([]byte), text)
			return err != nil || f.Pins().IsPinned(ref.Class, ref.Key)
		})
	case f.route.Keys == contract.InSubject && (!f.readOnly || len(f.body) > 0):
		return f.erasesPinnedKeys()
	}
	return false
}

func (f *proxyRequest) erasesPinnedKeys() bool {
	body, err := f.decompressedBody()
	subject, parseErr := contract.ParseErasureSubject(body)
	return err != nil || parseErr != nil || slices.ContainsFunc(slices.Concat(subject.Prefixes, subject.Keys), func(key string) bool {
		return f.Pins().IsPinned(data.Profile, key)
	})
}

// wouldViolateResidency reports whether sending this request for a list, the feed or conflicts to the given region would carry
// region-pinned keys across a region boundary.
func (f *proxyRequest) wouldViolateResidency(region string) bool {
	return region != f.cfg.Region && len(f.Pins()) > 0 && (f.listsPinnedKeys(region) || f.filtersByPinnedKeys(region))
}

// filtersByPinnedKeys reports whether a filter of the feed or of conflicts names a pinned key, or covers keys pinned to region.
func (f *proxyRequest) filtersByPinnedKeys(region string) bool {
	var prefixes []string
	var err error
	switch f.route.Keys {
	case contract.InFeedQuery:
		prefixes, _, err = contract.ParseChangesQuery(f.rawQuery())
	case contract.InFilter:
		var query url.Values
		query, err = url.ParseQuery(f.rawQuery())
		prefixes = slices.Concat(query["key"], query["prefix"])
	}
	return err != nil || slices.ContainsFunc(prefixes, func(prefix string) bool {
		return f.Pins().IsPinned(data.Profile, prefix) || slices.Contains(slices.Collect(maps.Values(f.Pins().Overlapping(prefix))), region)
	})
}

// listsPinnedKeys reports whether a list or a query of an index may name a pinned key, or cover keys pinned to region.
func (f *proxyRequest) listsPinnedKeys(region string) bool {
	var r data.Range
	var err error
	if f.isIndexQuery() {
		var q contract.IndexRequest
		q, err = contract.ParseIndexRequest(f.table.topology.IndexDefinitions(), f.parsedPath().EscapedKey, f.rawQuery())
		r = data.Range{Class: q.Class, Prefix: q.Prefix, After: q.CursorKey(q.Query.After)}
	} else if f.route.Keys == contract.InListQuery {
		r, err = contract.ParseListQuery(f.route.Class, f.rawQuery())
	} else {
		return false
	}
	homes := slices.Collect(maps.Values(f.Pins().Overlapping(r.Prefix)))
	return err != nil || f.Pins().IsPinned(r.Class, r.Prefix) || f.Pins().IsPinned(r.Class, r.After) || slices.Contains(homes, region)
}
