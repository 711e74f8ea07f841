package simulation

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/pangea-db/pangea/gen/audit"
	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
	"github.com/pangea-db/pangea/region/store"
	"github.com/pangea-db/pangea/tests/kit/memrows"
)

// dataSubject is a person whose data a schedule writes and may erase once. These writes are not recorded in the
// history. Instead, the simulation searches the disks for the data after the erasure.
type dataSubject struct {
	name                      string
	erasureRequested          bool
	erasureID                 string          // the ID of the erasure, once a region has committed it
	numWrites                 int             // the number of writes so far
	deletionFinished          bool            // whether any region has finished deleting the person's records
	logsPurgedByRegion        map[string]bool // the regions that have purged the person's data from their logs; reset to false by a restore or disk loss
	fieldsWrittenAfterErasure []string        // the fields that were written after the erasure's deletions, and must survive
}

// personalDataMarker returns the marker that occurs in all of the person's data that must be erased.
func (p *dataSubject) personalDataMarker() string { return p.name + "-secret" }

func (w *World) dataSubject(name string) *dataSubject {
	if w.dataSubjects[name] == nil {
		w.dataSubjects[name] = &dataSubject{name: name, logsPurgedByRegion: map[string]bool{}}
	}
	return w.dataSubjects[name]
}

// writePersonalData implements the command "tell". It writes personal data to a record, or claims or releases a handle of the
// person.
func (w *World) writePersonalData(words []string) {
	at, p, what := words[0], w.dataSubject(words[1]), words[2]
	p.numWrites++
	if p.deletionFinished {
		w.writeAfterErasure(at, p)
		return
	}
	key, value := p.name+"/"+p.personalDataMarker(), fmt.Sprint(p.personalDataMarker(), p.numWrites)
	name := fmt.Sprint(p.personalDataMarker(), p.numWrites%3)
	ask := map[string]request.Request{
		"profile": request.PutProfile(key, fmt.Appendf(nil, `{"f":%q}`, value)),
		"prefs":   request.PatchPrefs(p.name+"/plain", fmt.Appendf(nil, `{"f":%q,%[1]q:1}`, value)),
		"unset":   request.PatchPrefs(key, fmt.Appendf(nil, `{"f":1,%q:null}`, value)),
		"counter": request.AddToCounter(key, 1),
		"tags":    request.AddTag(key, value),
		"text":    {Method: "POST", Path: "/text/" + url.PathEscape(key) + "/splice", Body: fmt.Appendf(nil, `{"insert":%q}`, value)},
		"delete":  request.Delete([]string{"profile", "counter", "tags", "text"}[p.numWrites%4], key),
		"cart":    request.PutProfile("cart:"+p.personalDataMarker(), []byte("1")),
		"claim":   request.Claim(name, p.name),
		"release": request.Release(name, p.name),
		"batch":   {Method: "POST", Path: "/batch?atomic=true", Body: fmt.Appendf(nil, `{"op":"handle.put","key":%q,"claimant":"x"}`, key)},
	}[what]
	if p.numWrites%4 == 0 && (what == "profile" || what == "tags") {
		ask.Expires = w.startedAt.Add(9000 * time.Hour).UTC().Format(time.RFC3339)
	}
	w.recorder.pendingRequests.Go(func() { w.sendWithoutRecording(at, ask) })
}

// writeAfterErasure writes a new field for the person in the given region, if that region knows that the erasure has
// finished deleting records. The final check requires the field to survive.
func (w *World) writeAfterErasure(at string, p *dataSubject) {
	t, field := w.machine(at).database.currentTables(), fmt.Sprint("anew", p.numWrites)
	if t == nil || t.rows.Erasure(p.erasureID) == nil || t.rows.Erasure(p.erasureID).InStage(region.StageDeleting) {
		return
	}
	ask := request.PatchPrefs(p.name+"/plain", fmt.Appendf(nil, `{%q:1}`, field))
	ask.Ack = "peer"
	w.recorder.pendingRequests.Go(func() {
		if w.sendWithoutRecording(at, ask) == 200 {
			w.withLock(func() { p.fieldsWrittenAfterErasure = append(p.fieldsWrittenAfterErasure, field) })
		}
	})
}

// requestErasure requests the erasure of a person at a region, unless it was requested before.
func (w *World) requestErasure(words []string) {
	p := w.dataSubject(words[1])
	if p.erasureRequested {
		return
	}
	p.erasureRequested = true
	body, _ := json.Marshal(region.Subject{Prefixes: []string{p.name + "/"}, Keys: []string{"cart:" + p.personalDataMarker()}})
	w.recorder.pendingRequests.Go(func() {
		for begun := time.Now(); time.Since(begun) < requestTimeout; time.Sleep(time.Second) {
			if status := w.sendWithoutRecording(words[0], request.Request{Method: "POST", Path: "/erasures", Body: body}); status != 503 {
				return
			}
		}
	})
}

// sendWithoutRecording sends a request without recording it in the history. It returns the HTTP status, or 0 if there was no response.
func (w *World) sendWithoutRecording(at string, req request.Request) int {
	status, _, _ := w.send(at, req)
	return status
}

// send is like sendWithoutRecording, but returns the whole response.
func (w *World) send(at string, req request.Request) (status int, header http.Header, body []byte) {
	ctx, cancel := context.WithTimeout(context.Background(), requestTimeout)
	defer cancel()
	resp, body, err := req.Send(ctx, w.httpClient(at), "http://"+at)
	if err == nil {
		status, header = resp.StatusCode, resp.Header
	}
	w.logger.Info("response", "region", at, "ask", req.Method+" "+req.Path+" "+string(req.Body), "status", status, "answer", string(body), "err", err)
	return status, header, body
}

// trackErasures records the progress of the erasures in a commit, and returns their trigger events. When an erasure is
// done, it checks that no region holds the person's data (I17). Regions restored after their own purge are exempt.
func (w *World) trackErasures(name string, c *store.Commit, e *region.Entry) (events []string) {
	for _, ev := range e.Events {
		if ev.Erasure == nil {
			continue
		}
		if len(ev.Erasure.Prefixes) > 0 {
			w.dataSubject(strings.TrimSuffix(ev.Erasure.Prefixes[0], "/")).erasureID = ev.Key
		}
		events = append(events, "erases")
		for _, p := range w.dataSubjects {
			if p.erasureID == ev.Key {
				w.noteErasureStep(p, name, ev.Erasure)
			}
		}
	}
	return events
}

func (w *World) noteErasureStep(p *dataSubject, name string, step *region.Erasure) {
	p.deletionFinished = p.deletionFinished || len(step.StageFinishedIn) > 0
	if step.InStage(region.StageAgingOut) && len(step.StageFinishedIn) > 0 {
		p.logsPurgedByRegion[name] = true
	}
	if !step.InStage(region.StageErased) {
		return
	}
	for _, other := range w.machines[name].topology.RegionNames() {
		if same, finished := p.logsPurgedByRegion[other]; (same || !finished) && !w.isForceRemoved(other) {
			w.violation = cmp.Or(w.violation, audit.ErasureFindings{Traces: w.machine(other).findPersonalData(p)}.Check())
		}
	}
}

// findPersonalData describes each place on the machine's disks that still contains data of the given person.
func (m *machine) findPersonalData(p *dataSubject) []string {
	var all []string
	if h, _ := m.stream.snapshot(); bytes.Contains(h.personalDataLeftInFiles, []byte(p.personalDataMarker())) {
		all = append(all, m.name+": "+p.personalDataMarker()+" in the files of the stream")
	}
	t := cmp.Or(m.database.currentTables(), &tables{})
	for _, row := range t.rows {
		all = append(all, m.name+": "+memrows.Format(row))
	}
	all = append(all, fmt.Sprint(m.name, ": the indexes ", t.indexes, t.indexEntries))
	for _, c := range t.conflicts {
		all = append(all, fmt.Sprint(m.name, ": the conflict ", c))
	}
	for _, e := range slices.Concat(slices.Collect(maps.Values(t.entries))...) {
		all = append(all, fmt.Sprintf("%s: entry %d of %s, %q", m.name, e.Seq, e.Origin, e.Payload))
	}
	return slices.DeleteFunc(all, func(text string) bool { return !strings.Contains(text, p.personalDataMarker()) })
}

// checkErasures waits until every known erasure is done in all regions, and only data written afterwards remains. It is
// skipped if a region is permanently lost, which blocks erasures.
func (w *World) checkErasures() error {
	if len(w.regions()) < len(parseTopologyArgs(w.latestTopologyArgs).Regions) {
		return nil
	}
	return eventually(3*recoveryTimeout, func() (err error) {
		w.withLock(func() {
			for _, name := range slices.Sorted(maps.Keys(w.dataSubjects)) {
				err = cmp.Or(err, w.observeErasure(w.dataSubjects[name]).Check())
			}
		})
		return err
	})
}

func (w *World) observeErasure(p *dataSubject) (seen audit.ErasureFindings) {
	if slices.ContainsFunc(w.regions(), func(name string) bool { _, given := w.forceRemovedRegions[name]; return given }) {
		return seen // nothing is guaranteed if a force-removed region was added again with its data
	}
	for _, name := range w.regions() {
		m := w.machines[name]
		rows := m.database.currentTables().rows
		switch e := rows.Erasure(p.erasureID); {
		case e == nil: // the erasure was lost with a region's disks, or the regions have not converged
			continue
		case !e.InStage(region.StageErased) && (w.lacksQuorum(name) || w.hasFutureTombstone(rows, p)):
			return seen
		case !e.InStage(region.StageErased):
			return audit.ErasureFindings{Overdue: fmt.Sprintf("%s has the erasure of %s as %s, and the traces %q", name, p.name, e, m.findPersonalData(p))}
		}
		seen.Traces = append(seen.Traces, m.findPersonalData(p)...)
		for _, field := range p.fieldsWrittenAfterErasure {
			if rows[memrows.RowID{Class: region.Prefs, Key: p.name + "/plain", MemberName: field}].Register.Empty() && len(w.forceRemovedRegions) == 0 && !w.lostSingleRegionLog() {
				seen.Missing = append(seen.Missing, fmt.Sprintf("%s: %s of %s, written after the deletion", name, field, p.name))
			}
		}
	}
	return seen
}

// hasFutureTombstone reports whether a tombstone of the person's records has a timestamp far in the future, from a
// skewed clock. Regions keep such a tombstone until that time, so the erasure cannot finish.
func (w *World) hasFutureTombstone(rows memrows.Rows, p *dataSubject) bool {
	return slices.ContainsFunc(rows.LifecycleRows(), func(part state.Row) bool {
		return strings.Contains(part.Key, p.name) && !memrows.IsExpiryRow(part) && part.Register.Stamp.Time().After(time.Now().Add(farFutureThreshold))
	})
}
