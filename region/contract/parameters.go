package contract

import (
	"bytes"
	"cmp"
	"net/url"
	"slices"
	"strconv"
	"strings"
)

// maxQueryParameters is the maximum number of query parameters that CheckQuery accepts in a request, besides ?has=.
const maxQueryParameters = 100

// IsConditionalHeader reports whether a header makes a request conditional, as If-None-Match does.
func IsConditionalHeader(name, value []byte) bool {
	return bytes.HasPrefix(name, []byte("If-")) && len(value) > 0
}

// CheckQuery rejects unsupported query parameters that look like options of this API. It ignores other unknown
// parameters, such as cache busters (decision 044).
func (r *Route) CheckQuery(uri string, isWrite bool) error {
	path, query, _ := strings.Cut(uri, "?")
	switch {
	case query == "", r.StrictQuery:
		return nil
	case r.NoQuery != "":
		return Malformed.WithDetail("Send no query: %s.", r.NoQuery)
	case strings.Count(query, "&")-min(strings.Count(query, "has="), maxTestedTags) >= maxQueryParameters:
		return Malformed.WithDetail("Send at most %d query parameters.", maxQueryParameters)
	}
	takes, seen := r.Parameters, map[string]string{}
	for pair := range strings.SplitSeq(query, "&") {
		name, value, _ := strings.Cut(pair, "=")
		if decoded, err := url.QueryUnescape(name); err == nil {
			name = decoded
		}
		if isMonitoringParameter(path, name) {
			continue
		}
		if slices.Contains(takes, name) {
			if first, again := seen[name]; again && first != value && name != "has" {
				return Malformed.WithDetail("Send ?%s= once.", name)
			}
			seen[name] = value
		} else if advice := unknownParameterHint(name, isWrite); advice != "" {
			return Malformed.WithDetail("This route has no parameter %.32q; it takes %s. %s", name, cmp.Or(strings.Join(takes, ", "), "none"), advice)
		} else if i := strings.LastIndexAny(value, "?;"); isWrite && i >= 0 && unknownParameterHint(strings.SplitN(value[i+1:], "=", 2)[0], isWrite) != "" {
			return Malformed.WithDetail("The parameter %.32q seems to contain another one. Separate parameters by &.", name)
		} else if isWrite && pair != "" && value == "" && !strings.HasPrefix(name, "utm_") {
			return Malformed.WithDetail("The parameter %.32q has no value. Leave it out, or write a ? within a key as %%3F.", name)
		}
	}
	return nil
}

// ParseAtomic reports whether the query of a batch has atomic=true. It refuses a query that only resembles that, because
// ignoring it would silently lose atomicity.
func ParseAtomic(query string) (atomic bool, err error) {
	query, _, _ = strings.Cut(query, "#")
	found, invalid := false, strings.Contains(strings.ToLower(query), "atomic")
	for pair := range strings.SplitSeq(query, "&") {
		name, value, _ := strings.Cut(pair, "=")
		if name, _ = url.QueryUnescape(name); strings.EqualFold(name, "atomic") {
			value, _ = url.QueryUnescape(value) // The result is empty after an error.
			atomic, err = strconv.ParseBool(value)
			found, invalid = true, found || name != "atomic" || err != nil
		}
	}
	if invalid {
		return false, Malformed.WithDetail("Send ?atomic=true for all lines or none, or ?atomic=false, once and in lower case.")
	}
	return atomic, nil
}

// isMonitoringParameter reports whether name is a query parameter with which monitoring tools tag their requests. It
// must be accepted, because a load balancer would mistake a 400 for an outage.
func isMonitoringParameter(path, name string) bool {
	return (name == "from" || name == "id") && slices.Contains([]string{"/healthz", "/readyz", "/metrics", "/console"}, path)
}

// unknownParameterHint returns the error hint for a parameter that the route does not take, or "" if the parameter can be
// ignored.
func unknownParameterHint(name string, isWrite bool) string {
	name = strings.Map(func(r rune) rune {
		if strings.ContainsRune("-_.[]?$ ", r) {
			return -1
		}
		return r
	}, strings.TrimPrefix(strings.ToLower(name), "amp;"))
	switch {
	case strings.Contains(name, "dryrun"), isLikelyMisspelling(name, "dry", "dryrun"), isWrite && isLikelyMisspelling(name, "noop whatif pretend preview simulate", "validateonly"):
		return "It has no dry run, and nothing was done."
	case isLikelyMisspelling(name, "from gap for to next atom follow has", "prefix after limit order class bucket before", "atomic consistency"):
		return "Correct the name, or leave it out."
	case isLikelyMisspelling(name, "id key op by tag at seen", "value delete insert", "claimant prefixes"):
		return "Send the arguments of a write in its JSON body."
	case isLikelyMisspelling(name, "ack xack wait prefer ttl", "ifmatch", "expires ifnonematch idempotencykey onlyregion versionvector minversionvector lasteventid"):
		return "Send it as a header, such as X-Expires or X-Ack."
	}
	return ""
}

// isLikelyMisspelling reports whether name resembles a known word. wordsByMaxTypos[i] has the space-separated words
// that match with up to i typos. Any word also matches with a final s or a doubled last character.
func isLikelyMisspelling(name string, wordsByMaxTypos ...string) bool {
	for edits, list := range wordsByMaxTypos {
		for word := range strings.SplitSeq(list, " ") {
			if end, ok := strings.CutPrefix(name, word); ok && (end == "s" || end == word[len(word)-1:]) || withinEditDistance(name, word, edits) {
				return true
			}
		}
	}
	return false
}

// withinEditDistance reports whether at most n insertions, deletions, replacements and swaps of adjacent bytes turn a into b.
func withinEditDistance(a, b string, n int) bool {
	for a != "" && b != "" && a[0] == b[0] {
		a, b = a[1:], b[1:]
	}
	if a == "" || b == "" || n == 0 {
		return len(a)+len(b) <= n
	}
	return withinEditDistance(a[1:], b, n-1) || withinEditDistance(a, b[1:], n-1) || withinEditDistance(a[1:], b[1:], n-1) ||
		len(a) > 1 && len(b) > 1 && a[0] == b[1] && a[1] == b[0] && withinEditDistance(a[2:], b[2:], n-1)
}
