package recordpath

import (
	"errors"
	"net/http"
	"net/url"
	"slices"
	"strings"
)

// Errors returned by Path.Key.
var (
	ErrEncoding = errors.New("the path is not percent-encoded")
	ErrSegment  = errors.New(`the key has a segment that is empty, "." or ".."`)
)

// Route is a path without its key. All requests for one route have equal Routes, and so has the route's pattern.
type Route struct {
	Root  string // the first segment, such as a class
	Parts int    // 1 for /root, 2 for /root/{key}, 3 for /root/{key}/verb
	Verb  string
}

// Path is a parsed path.
type Path struct {
	Route
	EscapedKey string // the key as it was sent
}

// Parse splits a path, without its query, and does not check that the route exists. The key of a record may contain
// slashes: in a POST to a class the last segment is the verb, and otherwise the whole rest is the key. The exception is
// a path such as /counter/a/incr, which keeps its verb under every method, so that a forgotten POST gets 405.
func Parse(method, path string) Path {
	path = strings.TrimPrefix(path, "/")
	root, rest, hasKey := strings.Cut(path, "/")
	if !hasKey || path == "erasures/preview" {
		return Path{Route: Route{Root: path, Parts: 1}}
	}
	first, others, hasSlash := strings.Cut(rest, "/")
	switch verbs, isClass := classVerbs(root); {
	case !hasSlash, root == "release":
	case !isClass, others != "" && slices.Contains(verbs[:], others):
		return Path{Route{root, 3, others}, first}
	case method == http.MethodPost:
		key, action, _ := strings.CutLast(rest, "/")
		return Path{Route{root, 3, action}, key}
	}
	return Path{Route{Root: root, Parts: 2}, rest}
}

// classVerbs returns the verbs of a class that are recognized under every method. Adding one would change the meaning
// of the paths whose keys end with it.
func classVerbs(root string) (verbs [2]string, isClass bool) {
	switch root {
	case "counter":
		return [2]string{"incr", "decr"}, true
	case "tags":
		return [2]string{"add", "remove"}, true
	case "stock":
		return [2]string{"add", "take"}, true
	case "text":
		return [2]string{"splice"}, true
	}
	return verbs, root == "profile" || root == "prefs" || root == "handle"
}

// HasSlash reports whether the key was sent with an unescaped slash.
func (p Path) HasSlash() bool { return strings.Contains(p.EscapedKey, "/") }

// Key returns the unescaped key. Between unescaped slashes it refuses the segments that clients and proxies remove from
// URLs, since such a path may or may not arrive as it was written.
func (p Path) Key() (string, error) {
	key, err := url.PathUnescape(p.EscapedKey)
	if err != nil {
		return "", ErrEncoding
	}
	if p.HasSlash() {
		for escaped := range strings.SplitSeq(p.EscapedKey, "/") {
			if segment, _ := url.PathUnescape(escaped); segment == "" || segment == "." || segment == ".." {
				return "", ErrSegment
			}
		}
	}
	return key, nil
}
