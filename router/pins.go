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
	"github.com/pangea-db/pangea/internal/request"
	data "github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/api"
	"github.com/pangea-db/pangea/region/openapi"
)

// home is the region that the key in a path stays in (I11), and the prefix that says so; "" if every region has it. Its error is
// about a key that cannot be read.
func home(pins data.Pins, path string) (prefix, name string, err error) {
	class, rest, _ := strings.Cut(strings.TrimPrefix(path, "/"), "/")
	if class == data.Handle.String() || class == "conflicts" || class == "erasures" && (rest == "preview" || uuid.Validate(rest) == nil) {
		return "", "", nil // any other class is one, or a mistake for one
	}
	escaped, _, _ := strings.Cut(rest, "/")
	key, err := url.PathUnescape(escaped)
	prefix, name = pins.Find(key)
	return prefix, name, err
}

// routes are the paths of regions as the manual lists them, by their shapes, which have {} in place of keys.
func routes() map[string]string {
	var description struct{ Paths map[string]json.RawMessage }
	_ = json.Unmarshal([]byte(openapi.JSON()), &description) // it is part of the program
	known := map[string]string{}
	for path := range description.Paths {
		known[shape(path)] = path
	}
	return known
}

func shape(path string) string {
	parts := strings.Split(path, "/")
	if len(parts) > 2 && path != request.PreviewPath {
		parts[2] = "{}"
	}
	return strings.Join(parts, "/")
}

// keep sends a request for a key that stays in one region to no other. It answers it, and returns false, if that region is not
// the one of this router. What no region has a route for may be meant for any key, and goes to no other either.
func (f *flight) keep() bool {
	if len(f.Pins()) == 0 {
		return true
	}
	prefix, home, err := home(f.Pins(), f.path)
	switch home {
	case "":
		if err != nil || f.routes[shape(f.path)] == "" {
			f.stay()
		}
		return true
	case f.cfg.Region:
		f.stay()
		return true
	}
	refuseWith(f.req, http.StatusMisdirectedRequest, pinned(prefix, home))
	return false
}

func pinned(prefix, home string) request.Problem {
	return request.Problem{
		Status: http.StatusMisdirectedRequest, Type: "/problems/pinned", Title: "The key stays in another region",
		Detail: "Send the request to " + home + ", where keys with the prefix " + prefix + " stay.", Home: home, Prefix: prefix,
	}
}

// stay leaves the request to the region of this router.
func (f *flight) stay() {
	for i, r := range f.world.regions {
		if r.name != f.cfg.Region {
			f.tried = append(f.tried, i)
		}
	}
}

// hasPinned reports whether the body names, or may name, a key that stays in a region. Such a request goes to no
// region but this router's: another one would be sent the key, or answer with the value.
func (f *flight) hasPinned() bool {
	switch {
	case len(f.Pins()) == 0:
		return false
	case f.path == "/batch":
		return f.anyLine(func(text []byte) bool {
			key, ok := api.KeyIn(text)
			prefix, _ := f.Pins().Find(key)
			return !ok || prefix != "" && (f.atomic != allOrNone || handleOp(text) == "")
		})
	case f.path == "/read":
		return f.anyLine(func(text []byte) bool {
			ref, ok := api.RefIn(text)
			return !ok || f.Pins().Keep(ref.Class, ref.Key)
		})
	case request.AboutErasure(f.path) && (!f.safe || len(f.body) > 0):
		return f.erasesPinned()
	}
	return false
}

func (f *flight) erasesPinned() bool {
	body, err := f.unpacked()
	subject, ok := api.SubjectIn(body)
	return err != nil || !ok || slices.ContainsFunc(slices.Concat(subject.Prefixes, subject.Keys), func(key string) bool {
		return f.Pins().Keep(data.Profile, key)
	})
}

// avoids reports whether a region must not get the request for what it lists or watches.
func (f *flight) avoids(region string) bool {
	return region != f.cfg.Region && len(f.Pins()) > 0 && (f.listsPinned(region) || f.watchesPinned(region))
}

// watchesPinned is listsPinned for the feed.
func (f *flight) watchesPinned(region string) bool {
	if f.path != request.ChangesPath {
		return false
	}
	_, query, _ := strings.Cut(string(f.req.Request.Header.RequestURI()), "?")
	prefixes, _, err := api.ParseChanges(query)
	return err != nil || slices.ContainsFunc(prefixes, func(prefix string) bool {
		return f.Pins().Keep(data.Profile, prefix) || slices.Contains(slices.Collect(maps.Values(f.Pins().Overlapping(prefix))), region)
	})
}

// listsPinned reports whether the request is a list whose query names a pinned key, or that the region would answer with one.
func (f *flight) listsPinned(region string) bool {
	for _, class := range data.Classes() {
		if class.Pinnable() && f.path == "/"+class.String() {
			_, query, _ := strings.Cut(string(f.req.Request.Header.RequestURI()), "?")
			r, err := api.ParseRange(class, query)
			homes := slices.Collect(maps.Values(f.Pins().Overlapping(r.Prefix)))
			return err != nil || f.Pins().Keep(class, r.Prefix) || f.Pins().Keep(class, r.After) || slices.Contains(homes, region)
		}
	}
	return false
}

// anyLine reports whether a line of the body matches, or the body cannot be unpacked.
func (f *flight) anyLine(matches func(text []byte) bool) bool {
	body, err := f.unpacked()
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

func (f *flight) unpacked() ([]byte, error) {
	if len(f.req.Request.Header.ContentEncoding()) == 0 {
		return f.body, nil
	}
	return httpserver.Gunzip(f.req, nil, f.body, maxBatch)
}
