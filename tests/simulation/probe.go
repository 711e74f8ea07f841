package simulation

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/pangea-db/pangea/gen/workload"
	"github.com/pangea-db/pangea/internal/request"
)

// probeResponse is a response to a probe, or one line of it.
type probeResponse struct {
	Size       int
	ETag, Next string
	Value      any
	Tags       []string
}

// startProbe implements the command "probe", a write that is checked here instead of by gen/audit. Probes need keys of
// their own, and must not write a value twice.
func (w *World) startProbe(words []string) {
	at, q := words[0], parseRequest(words[1:])
	q.setHeaders(w.startedAt)
	w.recorder.pendingRequests.Go(func() {
		if q.ifUnchanged {
			read := w.sendProbe(at, request.Read(q.class.String(), q.key))[0]
			if q.request.IfMatchETag = read.ETag; read.ETag == "" {
				q.request.IfNoneMatch = "*"
			}
			w.withLock(func() { w.expectedValues[q.value] = fmt.Sprint(read.Value) })
			time.Sleep(100 * time.Millisecond) // long enough for a peer's write to arrive
		}
		w.sendProbe(at, q.request)
		if q.class == workload.Tags {
			w.checkSetQueries(at, q.key)
		}
	})
}

// sendProbe returns the lines of the response, or one empty line if there is none. Because values are unique, a value
// must have one ETag in all reads, writes and refusals of all regions.
func (w *World) sendProbe(at string, req request.Request) (lines []probeResponse) {
	start := time.Now()
	status, header, body := w.send(at, req)
	for line := range bytes.SplitSeq(bytes.TrimSpace(body), []byte("\n")) {
		r := probeResponse{ETag: strings.Trim(header.Get("ETag"), `"`)}
		_ = json.Unmarshal(line, &r) // a request without a response leaves r empty
		lines = append(lines, r)
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.check("valid probe", status != 400 && status != 422, "%s refuses %+v: %s", at, req, body)
	if r, value := lines[0], fmt.Sprint(lines[0].Value); r.ETag != "" && r.Value != nil {
		if known, ok := w.etagByValue[value]; ok {
			w.check("ETag of a value", r.ETag == known, "%s gives %s the ETag %s, but it had %s", at, value, r.ETag, known)
		}
		w.etagByValue[value] = r.ETag
	}
	if ttl, err := time.ParseDuration(req.Expires); err == nil && status == 200 && w.maxSkew+w.maxRTT == 0 {
		expiry, _ := time.Parse(time.RFC3339, header.Get("X-Expires"))
		commit := expiry.Add(-ttl)
		w.check("duration", max(start.Sub(commit), time.Until(commit)) < 50*time.Millisecond, "%s got %s for %s at %s, and sets the expiry %s", at, req.Path, ttl, start, expiry)
	}
	return lines
}

// checkSetQueries compares a page, the size and a test of membership with the whole set, in one snapshot.
func (w *World) checkSetQueries(at, key string) {
	lines := w.sendProbe(at, request.ReadMany(fmt.Appendf(nil, `{"class":"tags","key":%q}
		{"class":"tags","key":%[1]q,"limit":2,"after":"t0"}
		{"class":"tags","key":%[1]q,"has":["t1"]}`, key)))
	if len(lines) == 3 {
		all, page, has := lines[0].Tags, lines[1], lines[2].Tags
		want := slices.DeleteFunc(slices.Clone(all), func(tag string) bool { return tag <= "t0" || page.Next != "" && tag > page.Next })
		ok := page.Size == len(all) && len(want) <= 2 && slices.Equal(page.Tags, want) && slices.Contains(all, "t1") == (len(has) == 1)
		w.withLock(func() { w.check("size and page", ok, "%s reads %s as %+v", at, key, lines) })
	}
}
