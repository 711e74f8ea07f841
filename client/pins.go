package client

import (
	"context"
	"net/url"
	"slices"
	"strings"
	"sync"
)

// pins are the prefixes of keys that stay in one region, as far as regions have told.
type pins struct {
	mu    sync.Mutex
	homes map[string]string // by prefix, the region
}

// learn notes that a key of a request stays in the region that a problem names, by the prefix that it names. Longer ones no
// longer hold.
func (p *pins) learn(told *Problem, keys ...string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.homes == nil {
		p.homes = map[string]string{}
	}
	for _, key := range keys {
		for n := len(key); n > len(told.Prefix) && strings.HasPrefix(key, told.Prefix); n-- {
			delete(p.homes, key[:n])
		}
	}
	p.homes[told.Prefix] = told.Home
}

// home is the region of the first key that is known to stay in one, by the longest prefix that fits; "" if there is none.
func (p *pins) home(keys ...string) string {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, key := range keys {
		for n := len(key); n > 0; n-- {
			if home, ok := p.homes[key[:n]]; ok {
				return home
			}
		}
	}
	return ""
}

// keyIn is the key in a path; "" of a handle and of a batch, which stay nowhere.
func keyIn(path string) string {
	class, rest, _ := strings.Cut(path[1:], "/")
	escaped, _, _ := strings.Cut(rest, "/")
	key, err := url.PathUnescape(escaped)
	if err != nil || class == "handle" {
		return ""
	}
	return key
}

// at returns the endpoints that are in a region, or all if none is known to be.
func at(home string, endpoints []*endpoint) []*endpoint {
	there := slices.DeleteFunc(slices.Clone(endpoints), func(e *endpoint) bool { return e.place() != home })
	if home == "" || len(there) == 0 {
		return endpoints
	}
	return there
}

// knows reports whether the client has an address in a region. It asks those that have not answered yet.
func (c *Client) knows(region string) bool {
	return slices.ContainsFunc(c.endpoints, func(e *endpoint) bool {
		if e.place() == "" {
			c.probe(context.Background(), e)
		}
		return e.place() == region
	})
}
