package console

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/pangea-db/pangea/internal/problem"
	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/topology"
)

// pageSize is the number of records in a page of a list.
const pageSize = 12

// list answers with a page of records from the nearest region that gives one. It asks no other region that
// would list its pinned records, or learn a pinned key from the question (I11).
func (c *Console) list(w http.ResponseWriter, r *http.Request) {
	class, ok := classIn(w, r)
	if !ok {
		return
	}
	of := request.Range{Prefix: r.URL.Query().Get("prefix"), After: r.URL.Query().Get("after"), PageSize: pageSize}
	homes := slices.Collect(maps.Values(c.cfg.Pins().Overlapping(of.Prefix)))
	names := c.cfg.Pins().Keep(class, of.Prefix) || c.cfg.Pins().Keep(class, of.After)
	reply := refused(c.top.Regions[0].Name, http.StatusMisdirectedRequest, "This list has pinned records: name another prefix, or use the console of their home's router.")
	for _, from := range c.nearest() {
		if class.Pinnable() && from.Name != c.cfg.Region && (names || slices.Contains(homes, from.Name)) {
			continue
		}
		if reply = c.ask(r.Context(), from, request.List(class.String(), of)); reply.Status < http.StatusInternalServerError {
			break
		}
	}
	send(w, reply)
}

// nearest returns all regions, the console's own first.
func (c *Console) nearest() []topology.Region {
	regions := slices.Clone(c.top.Regions)
	if i := slices.IndexFunc(regions, func(r topology.Region) bool { return r.Name == c.cfg.Region }); i > 0 {
		regions[0], regions[i] = regions[i], regions[0]
	}
	return regions
}

// read answers with a record as each region has it; of a handle, with the local copies.
func (c *Console) read(w http.ResponseWriter, r *http.Request) {
	class, ok := classIn(w, r)
	if !ok {
		return
	}
	key := r.URL.Query().Get("key")
	if key == "" {
		problem.Write(w, http.StatusBadRequest, "malformed", "Name a record by ?class= and ?key=.")
		return
	}
	asked := request.Read(class.String(), key)
	if class == region.Handle {
		asked = request.Local(key)
	}
	send(w, inEach(c.top.Regions, func(in topology.Region) Reply {
		if refusal, stays := c.stays(class, key, in); stays {
			return refusal
		}
		return c.ask(r.Context(), in, asked)
	}))
}

// stays refuses a pinned key, unless both the console and the region that is asked are its home (I11).
func (c *Console) stays(class region.Class, key string, in topology.Region) (Reply, bool) {
	_, home := c.cfg.Pins().Find(key)
	if home == "" || !class.Pinnable() || home == in.Name && home == c.cfg.Region {
		return Reply{}, false
	}
	return refused(in.Name, http.StatusMisdirectedRequest, "The record stays in %s: only the console of its router shows and edits it.", home), true
}

func classIn(w http.ResponseWriter, r *http.Request) (region.Class, bool) {
	class := region.ClassNamed(r.URL.Query().Get("class"))
	if !slices.Contains(region.Classes(), class) {
		problem.Write(w, http.StatusBadRequest, "malformed", fmt.Sprintf("Use a ?class= of %v.", region.Classes()))
		return 0, false
	}
	return class, true
}

// line is a write as a line of /batch has it. Its members are found by their exact names, as a region finds them.
type line map[string]json.RawMessage

func (l line) text(name string) (s string) {
	_ = json.Unmarshal(l[name], &s) // what is no text is none
	return s
}

// request is a batch of this line alone. Handles have no such batch but an atomic one, which would reserve the name.
func (l line) request() request.Request {
	switch l.text("op") {
	case "handle.put":
		return request.Claim(l.text("key"), l.text("claimant"))
	case "handle.delete":
		return request.Release(l.text("key"), l.text("claimant"))
	}
	var body bytes.Buffer
	out := json.NewEncoder(&body)
	out.SetEscapeHTML(false) // values are stored byte for byte
	_ = out.Encode(l)        // it was JSON before
	return request.Batch(body.Bytes())
}

// write makes one write in the region of the path.
func (c *Console) write(w http.ResponseWriter, r *http.Request) {
	in, err := c.top.Region(r.PathValue("region"))
	if err != nil {
		problem.Write(w, http.StatusNotFound, "no-region", err.Error())
		return
	}
	var asked line
	if json.NewDecoder(http.MaxBytesReader(w, r.Body, region.MaxEdit)).Decode(&asked) != nil || asked.text("key") == "" {
		problem.Write(w, http.StatusBadRequest, "malformed", fmt.Sprintf(`Send a line of a batch, such as {"op":"counter.incr","key":"a"}, of at most %d bytes.`, region.MaxEdit))
		return
	}
	class, _, _ := strings.Cut(asked.text("op"), ".")
	reply, stays := c.stays(region.ClassNamed(class), asked.text("key"), in)
	if !stays {
		reply = c.ask(r.Context(), in, asked.request())
	}
	if own := (struct{ Status int }{}); json.Unmarshal(reply.Answer, &own) == nil && own.Status != 0 {
		reply.Status = own.Status // that of the line
	}
	send(w, reply)
}

// fromEach returns a handler that answers with a page of each region.
func (c *Console) fromEach(path string) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		send(w, inEach(c.top.Regions, func(in topology.Region) Reply {
			return c.ask(r.Context(), in, request.Request{Method: http.MethodGet, Path: path})
		}))
	}
}
