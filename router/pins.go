package router

import (
	"bytes"
	"encoding/json"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/pangea-db/pangea/internal/httpserver"
	"github.com/pangea-db/pangea/internal/request"
	data "github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/api"
	"github.com/pangea-db/pangea/region/openapi"
)

// home is the region that the key in a path stays in (I11), and the prefix that says so; "" if every region has it. Its error is
// about a key that cannot be read.
func home(pins data.Pins, path string) (prefix, name string, err error) {
	class, rest, _ := strings.Cut(strings.TrimPrefix(path, "/"), "/")
	if class == data.Handle.String() || class == "conflicts" {
		return "", "", nil // any other class is one, or a mistake for one
	}
	escaped, _, _ := strings.Cut(rest, "/")
	key, err := url.PathUnescape(escaped)
	prefix, name = pins.Find(key)
	return prefix, name, err
}

// routes are the paths of regions, with {} in place of keys.
func routes() map[string]bool {
	var description struct{ Paths map[string]json.RawMessage }
	_ = json.Unmarshal([]byte(openapi.JSON()), &description) // it is part of the program
	known := map[string]bool{}
	for path := range description.Paths {
		known[shape(path)] = true
	}
	return known
}

func shape(path string) string {
	parts := strings.Split(path, "/")
	if len(parts) > 2 {
		parts[2] = "{}"
	}
	return strings.Join(parts, "/")
}

// keep sends a request for a key that stays in one region to no other. It answers it, and returns false, if that region is not
// the one of this router. What no region has a route for may be meant for any key, and goes to no other either.
func (f *flight) keep() bool {
	if len(f.pins) == 0 {
		return true
	}
	prefix, home, err := home(f.pins, f.path)
	switch home {
	case "":
		if err != nil || !f.routes[shape(f.path)] {
			f.stay()
		}
		return true
	case f.cfg.Region:
		f.stay()
		return true
	}
	writeJSON(f.req, request.Problem{
		Status: http.StatusMisdirectedRequest, Type: "/problems/pinned", Title: "The key stays in another region",
		Detail: "Send the request to " + home + ", where keys with the prefix " + prefix + " stay.", Home: home, Prefix: prefix,
	})
	f.req.SetContentType("application/problem+json")
	f.req.SetStatusCode(http.StatusMisdirectedRequest)
	httpserver.Refused(f.req)
	return false
}

// stay leaves the request to the region of this router.
func (f *flight) stay() {
	for i, r := range f.world.regions {
		if r.name != f.cfg.Region {
			f.tried = append(f.tried, i)
		}
	}
}

// hasPinned reports whether a line of the body is, or may be, for a key that stays in a region. Such a request goes to no
// region but this router's: another one would be sent the key, or answer with the value.
func (f *flight) hasPinned() bool {
	switch {
	case len(f.pins) == 0:
		return false
	case f.path == "/batch":
		return f.anyLine(func(text []byte) bool {
			key, ok := api.KeyIn(text)
			prefix, _ := f.pins.Find(key)
			return prefix != "" || !ok
		})
	case f.path == "/read":
		return f.anyLine(func(text []byte) bool {
			ref, ok := api.RefIn(text)
			return !ok || f.pins.Keep(ref.Class, ref.Key)
		})
	}
	return false
}

// listsPinned reports whether the request is a list whose query names a pinned key, or that the region would answer with one.
func (f *flight) listsPinned(region string) bool {
	for _, class := range data.Classes() {
		if class.Pinnable() && f.path == "/"+class.String() {
			_, query, _ := strings.Cut(string(f.req.Request.Header.RequestURI()), "?")
			r, err := api.ParseRange(class, query)
			homes := slices.Collect(maps.Values(f.pins.Overlapping(r.Prefix)))
			return err != nil || f.pins.Keep(class, r.Prefix) || f.pins.Keep(class, r.After) || slices.Contains(homes, region)
		}
	}
	return false
}

// anyLine reports whether a line of the body matches, or the body cannot be unpacked.
func (f *flight) anyLine(matches func(text []byte) bool) bool {
	body := f.body
	if len(f.req.Request.Header.ContentEncoding()) > 0 {
		var err error
		if body, err = httpserver.Gunzip(f.req, nil, body, maxBatch); err != nil {
			return true
		}
	}
	for text := range bytes.Lines(bytes.TrimPrefix(body, []byte("\ufeff"))) {
		if len(bytes.TrimSpace(text)) > 0 && matches(text) {
			return true
		}
	}
	return false
}
