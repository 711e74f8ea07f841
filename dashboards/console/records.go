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
	"github.com/pangea-db/pangea/internal/rawjson"
	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/topology"
)

// pageSize is the number of records in a page of a list.
const pageSize = 12

// serveRecordList responds with a page of records from the first region that can serve it. Keys that are pinned to a region
// must not leave that region (I11). So a remote region is skipped if the query or the result could contain such a key.
func (c *Console) serveRecordList(w http.ResponseWriter, r *http.Request) {
	class, ok := parseClassParam(w, r)
	if !ok {
		return
	}
	of := request.Range{Prefix: r.URL.Query().Get("prefix"), After: r.URL.Query().Get("after"), PageSize: pageSize}
	homes := slices.Collect(maps.Values(c.cfg.PinnedPrefixes().Overlapping(of.Prefix)))
	names := c.cfg.PinnedPrefixes().IsPinned(class, of.Prefix) || c.cfg.PinnedPrefixes().IsPinned(class, of.After)
	reply := errorReply(c.topology.Regions[0].Name, http.StatusMisdirectedRequest, "This list has pinned records: name another prefix, or use the console of their home's router.")
	for _, from := range c.regionsWithLocalFirst() {
		if class.Pinnable() && from.Name != c.cfg.Region && (names || slices.Contains(homes, from.Name)) {
			continue
		}
		if reply = c.readFromRegion(r.Context(), from, request.List(class.String(), of), "&tags=10"); reply.Status < http.StatusInternalServerError {
			break
		}
	}
	writeJSON(w, reply)
}

// regionsWithLocalFirst returns all regions, with the console's own region first.
func (c *Console) regionsWithLocalFirst() []topology.Region {
	regions := slices.Clone(c.topology.Regions)
	if i := slices.IndexFunc(regions, func(r topology.Region) bool { return r.Name == c.cfg.Region }); i > 0 {
		regions[0], regions[i] = regions[i], regions[0]
	}
	return regions
}

// serveRecord responds with each region's local copy of a record. It never uses a leader read.
func (c *Console) serveRecord(w http.ResponseWriter, r *http.Request) {
	class, ok := parseClassParam(w, r)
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
		asked = request.ReadHandleLocally(key)
	}
	writeJSON(w, forEachRegion(c.topology.Regions, func(in topology.Region) RegionReply {
		if refusal, pinned := c.refuseIfPinnedElsewhere(class, key, in); pinned {
			return refusal
		}
		return c.readFromRegion(r.Context(), in, asked, "?limit=100")
	}))
}

// refuseIfPinnedElsewhere enforces data residency (I11). A key pinned to a region may be used only if both the console
// and the request's target are in that region. Otherwise it returns an error reply and true.
func (c *Console) refuseIfPinnedElsewhere(class region.Class, key string, in topology.Region) (RegionReply, bool) {
	_, home := c.cfg.PinnedPrefixes().Find(key)
	if home == "" || !class.Pinnable() || home == in.Name && home == c.cfg.Region {
		return RegionReply{}, false
	}
	return errorReply(in.Name, http.StatusMisdirectedRequest, "The record is pinned to %s: only the console of its router shows and edits it.", home), true
}

func parseClassParam(w http.ResponseWriter, r *http.Request) (region.Class, bool) {
	class := region.ClassNamed(r.URL.Query().Get("class"))
	if !slices.Contains(region.Classes(), class) {
		problem.Write(w, http.StatusBadRequest, "malformed", fmt.Sprintf("Use a ?class= of %v.", region.Classes()))
		return 0, false
	}
	return class, true
}

// batchLine is one write in the format of /batch. It is a map so that member names are matched case-sensitively, as
// regions match them.
type batchLine map[string]json.RawMessage

func (l batchLine) stringField(name string) (s string) {
	_ = json.Unmarshal(l[name], &s) // a member that is not a string reads as ""
	return s
}

// toRequest wraps this write in a batch request. Writes to handles (unique names) use /handle instead, which avoids a
// two-phase commit.
func (l batchLine) toRequest() request.Request {
	switch l.stringField("op") {
	case "handle.put":
		return request.Claim(l.stringField("key"), l.stringField("claimant"))
	case "handle.delete":
		return request.Release(l.stringField("key"), l.stringField("claimant"))
	}
	var body bytes.Buffer
	_ = rawjson.WriteLine(&body, l) // l was decoded from JSON, so it always encodes
	return request.Batch(body.Bytes())
}

// serveWrite performs one write in the region named in the path.
func (c *Console) serveWrite(w http.ResponseWriter, r *http.Request) {
	in, err := c.topology.Region(r.PathValue("region"))
	if err != nil {
		problem.Write(w, http.StatusNotFound, "no-region", err.Error())
		return
	}
	var asked batchLine
	if json.NewDecoder(http.MaxBytesReader(w, r.Body, region.MaxTextEditBytes)).Decode(&asked) != nil || asked.stringField("key") == "" {
		problem.Write(w, http.StatusBadRequest, "malformed", fmt.Sprintf(`Send a line of a batch, such as {"op":"counter.incr","key":"a"}, of at most %d bytes.`, region.MaxTextEditBytes))
		return
	}
	class, verb, _ := strings.Cut(asked.stringField("op"), ".")
	if verb == "set" { // Regions treat the console as an operator, whoever uses it.
		problem.Write(w, http.StatusBadRequest, "malformed", "Send counter.set and stock.set to /batch.")
		return
	}
	reply, pinned := c.refuseIfPinnedElsewhere(region.ClassNamed(class), asked.stringField("key"), in)
	if !pinned {
		reply = c.callRegion(r.Context(), in, asked.toRequest())
	}
	if own := (struct{ Status int }{}); json.Unmarshal(reply.Body, &own) == nil && own.Status != 0 {
		reply.Status = own.Status // report the status of the single write, not of the batch that carried it
	}
	writeJSON(w, reply)
}

// fanOutHandler returns a handler that fetches path from every region and responds with all replies.
func (c *Console) fanOutHandler(path string) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		writeJSON(w, forEachRegion(c.topology.Regions, func(in topology.Region) RegionReply {
			return c.callRegion(r.Context(), in, request.Request{Method: http.MethodGet, Path: path})
		}))
	}
}
