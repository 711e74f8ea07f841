package node_test

import (
	"cmp"
	"encoding/json"
	"strconv"
	"strings"
	"testing"

	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// caller sends raw HTTP requests to one region.
type caller struct {
	t      *testing.T
	w      *regiontest.World
	region string
}

// reply is a response, or one line or item of it.
type reply struct {
	regiontest.Response
	t       *testing.T
	request string
}

// send sends a request of the form "METHOD PATH [BODY]", with header as name-value pairs.
func (c caller) send(request string, header ...string) reply {
	c.t.Helper()
	parts := append(strings.SplitN(request, " ", 3), "")
	return reply{c.w.Do(c.t, c.region, parts[0], parts[1], parts[2], header...), c.t, c.region + ": " + request}
}

// want checks the status, and each "NAME=VALUE". A capitalized name is a header, and any other is a member of the
// body. An empty value means that it must be missing.
func (r reply) want(status int, fields ...string) reply {
	r.t.Helper()
	ok := r.Status == status
	for _, field := range fields {
		name, want, _ := strings.Cut(field, "=")
		got := r.Field(name)
		if name != strings.ToLower(name) {
			got = r.Header.Get(name)
		}
		ok = ok && got == want
	}
	if !ok {
		r.t.Errorf("%.150s: got %d %.400s %v, want %d %q", r.request, r.Status, r.Body, r.Header, status, fields)
	}
	return r
}

// line returns line i of the response, counted from 0, with that line's status.
func (r reply) line(i int) reply {
	r.t.Helper()
	lines := strings.Split(strings.TrimSpace(r.Body), "\n")
	if i >= len(lines) {
		r.t.Fatalf("%.150s: no line %d in %s", r.request, i, r.Body)
	}
	r.Body = lines[i]
	status, _ := strconv.Atoi(r.Field("status"))
	r.Status = cmp.Or(status, r.Status)
	return r
}

// only returns the single element of the array in the named member.
func (r reply) only(name string) reply {
	r.t.Helper()
	var members map[string]json.RawMessage
	var elements []json.RawMessage
	if json.Unmarshal([]byte(r.Body), &members) != nil || json.Unmarshal(members[name], &elements) != nil || len(elements) != 1 {
		r.t.Fatalf("%.150s: got %s, want one element in %s", r.request, r.Body, name)
	}
	r.Body = string(elements[0])
	return r
}
