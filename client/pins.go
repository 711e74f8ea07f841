package client

import (
	"context"
	"net/url"
	"slices"
	"strings"
	"sync"
)

// pinnedPrefixCache remembers which key prefixes are pinned to (stored only in) which region, as learned from
// responses.
type pinnedPrefixCache struct {
	mu             sync.Mutex
	regionByPrefix map[string]string // the region to which each key prefix is pinned
}

// updateFromProblem learns from an error response which region stores the given keys. Servers report the longest
// matching key prefix, so any longer prefix in the cache is stale and is dropped.
func (p *pinnedPrefixCache) updateFromProblem(problem *Problem, keys ...string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.regionByPrefix == nil {
		p.regionByPrefix = map[string]string{}
	}
	for _, key := range keys {
		for n := len(key); n > len(problem.Prefix) && strings.HasPrefix(key, problem.Prefix); n-- {
			delete(p.regionByPrefix, key[:n])
		}
	}
	p.regionByPrefix[problem.Prefix] = problem.Home
}

// homeRegionOf returns the region of the first key that is known to be pinned, or "". The longest cached prefix wins.
func (p *pinnedPrefixCache) homeRegionOf(keys ...string) string {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, key := range keys {
		for n := len(key); n > 0; n-- {
			if home, ok := p.regionByPrefix[key[:n]]; ok {
				return home
			}
		}
	}
	return ""
}

// routingKeyFromPath returns the record key in a request path. It returns "" for a batch, an index or a unique name.
func routingKeyFromPath(path string) string {
	class, rest, _ := strings.Cut(path[1:], "/")
	escaped, _, _ := strings.Cut(rest, "/")
	key, err := url.PathUnescape(escaped)
	if err != nil || class == "handle" || class == "index" {
		return ""
	}
	return key
}

// endpointsInRegionOrAll returns the endpoints located in the region home, or all endpoints if none is known to be there.
func endpointsInRegionOrAll(home string, endpoints []*endpoint) []*endpoint {
	there := slices.DeleteFunc(slices.Clone(endpoints), func(e *endpoint) bool { return e.hostingRegion() != home })
	if home == "" || len(there) == 0 {
		return endpoints
	}
	return there
}

// hasEndpointIn reports whether the client has an address in region. It probes endpoints whose location is still
// unknown.
func (c *Client) hasEndpointIn(region string) bool {
	return slices.ContainsFunc(c.endpoints, func(e *endpoint) bool {
		if e.hostingRegion() == "" {
			c.probe(context.Background(), e)
		}
		return e.hostingRegion() == region
	})
}
