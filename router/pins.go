package router

import (
	"bytes"
	"encoding/json"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/google/uuid"

	"github.com/pangea-db/pangea/internal/httpserver"
	"github.com/pangea-db/pangea/internal/recordpath"
	"github.com/pangea-db/pangea/internal/request"
	data "github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/api"
	"github.com/pangea-db/pangea/region/openapi"
)

// findPinnedPrefix looks up whether the key in path is pinned to a region (I11). It returns the matching key prefix and
// the region's name, or "" for both. It returns an error if the key is malformed.
func findPinnedPrefix(pins data.Pins, path recordpath.Path) (prefix, homeRegion string, err error) {
	if path.Root == data.Handle.String() || path.Root == "index" || path.Root == "conflicts" || path.Root == "erasures" && uuid.Validate(path.EscapedKey) == nil {
		return "", "", nil // these routes have no key that could be pinned to a region
	}
	key, err := path.Key()
	prefix, homeRegion = pins.Find(key)
	return prefix, homeRegion, err
}

// patternsByRoute returns the route patterns of the OpenAPI description, such as "/counter/{key}/incr".
func patternsByRoute() map[recordpath.Route]string {
	var description struct{ Paths map[string]json.RawMessage }
	_ = json.Unmarshal([]byte(openapi.JSON()), &description) // the embedded description is always valid
	known := map[recordpath.Route]string{}
	for path := range description.Paths {
		known[recordpath.Parse(http.MethodPost, path).Route] = path
	}
	return known
}

func (f *proxyRequest) parsedPath() recordpath.Path {
	return recordpath.Parse(string(f.req.Method()), f.path)
}

func (f *proxyRequest) isIndexQuery() bool {
	return f.parsedPath().Route == recordpath.Route{Root: "index", Parts: 2}
}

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
	prefix, home, err := findPinnedPrefix(f.Pins(), path)
	switch home {
	case "":
		if err != nil || f.routePatterns[path.Route] == "" {
			f.restrictToOwnRegion()
		}
		return true
	case f.cfg.Region:
		f.restrictToOwnRegion()
		return true
	}
	writeProblem(f.req, http.StatusMisdirectedRequest, pinnedKeyProblem(prefix, home))
	return false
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
	case f.path == "/batch":
		return f.anyBodyLineMatches(func(text []byte) bool {
			key, ok := api.BatchLineKey(text)
			prefix, _ := f.Pins().Find(key)
			return !ok || prefix != "" && parseClaimOrReleaseOp(text) == ""
		})
	case f.path == "/read":
		return f.anyBodyLineMatches(func(text []byte) bool {
			ref, ok := api.ParseBulkReadLine(text)
			return !ok || f.Pins().IsPinned(ref.Class, ref.Key)
		})
	case request.IsErasurePath(f.path) && (!f.readOnly || len(f.body) > 0):
		return f.erasesPinnedKeys()
	}
	return false
}

func (f *proxyRequest) erasesPinnedKeys() bool {
	body, err := f.decompressedBody()
	subject, ok := api.ParseErasureSubject(body)
	return err != nil || !ok || slices.ContainsFunc(slices.Concat(subject.Prefixes, subject.Keys), func(key string) bool {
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
	switch f.path {
	case request.ChangesPath:
		prefixes, _, err = api.ParseChangesQuery(f.rawQuery())
	case "/conflicts":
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
		var q api.IndexRequest
		q, err = api.ParseIndexRequest(f.table.topology.IndexDefinitions(), f.parsedPath().EscapedKey, f.rawQuery())
		r = data.Range{Class: q.Class, Prefix: q.Prefix, After: q.CursorKey(q.Query.After)}
	} else if class := data.ClassNamed(f.path[1:]); class != 0 && class.Pinnable() {
		r, err = api.ParseListQuery(class, f.rawQuery())
	} else {
		return false
	}
	homes := slices.Collect(maps.Values(f.Pins().Overlapping(r.Prefix)))
	return err != nil || f.Pins().IsPinned(r.Class, r.Prefix) || f.Pins().IsPinned(r.Class, r.After) || slices.Contains(homes, region)
}

// anyBodyLineMatches reports whether matches returns true for some line of the body. It also returns true if the body cannot be
// decompressed.
func (f *proxyRequest) anyBodyLineMatches(matches func(text []byte) bool) bool {
	body, err := f.decompressedBody()
	if err != nil {
		return true
	}
	for text := range bytes.Lines(bytes.TrimPrefix(body, []byte("\ufeff"))) {
		if len(bytes.TrimSpace(text)) > 0 && matches(text) {
			return true
		}
	}
	return false
}

func (f *proxyRequest) decompressedBody() ([]byte, error) {
	if encoding := string(f.req.Request.Header.ContentEncoding()); encoding == "" || strings.EqualFold(encoding, "identity") {
		return f.body, nil
	}
	return httpserver.Gunzip(f.req, nil, f.body, maxBatchBytes)
}
