package audit

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/gen/history"
	"github.com/pangea-db/pangea/gen/measure"
	"github.com/pangea-db/pangea/gen/workload"
)

// plantedFault describes a fictitious write. When it is added to a history, the checker must report a violation.
type plantedFault struct {
	description string
	class       workload.DataClass
	kind        workload.OpKind
	requestBody func(shown *responseBody) string // returns the write's body, given the record's final value; "" if the write would change nothing
}

// CheckDetectsPlantedFaults tests the checker on history h. It returns an error unless each planted fault is detected: a lost write
// for every class in h, a doubled increment, and a removed tag and field that reappear.
func CheckDetectsPlantedFaults(h *history.History, s *FinalState) error {
	writes := map[valueID][]history.Record{}
	classes := map[workload.DataClass]bool{}
	batchKeys := map[string]bool{} // keys that atomic batches write, which cannot be checked in isolation
	for _, r := range h.Records {
		for _, l := range r.BatchLines {
			batchKeys[l.Key] = true
		}
	}
	for _, r := range h.Records {
		if r.Kind != workload.Read && !batchKeys[r.Key] {
			writes[valueID{r.Class, r.Key, ""}] = append(writes[valueID{r.Class, r.Key, ""}], r)
			classes[r.Class] = true
		}
	}
	for _, p := range plantedFaults() {
		if !classes[p.class] {
			continue
		}
		if err := p.checkDetected(writes, s); err != nil {
			return err
		}
	}
	return nil
}

// checkDetected plants the fault in the first suitable record, and returns an error if the checker misses it. A record
// is suitable if it has no violation and no deletion, and if each of its writes certainly counts.
func (p plantedFault) checkDetected(writes map[valueID][]history.Record, s *FinalState) error {
	for i := range s.FinalReads {
		shown := &s.FinalReads[i]
		records := writes[valueID{shown.Class, shown.Key, ""}]
		acknowledged := slices.IndexFunc(records, func(r history.Record) bool { return r.Outcome == measure.OK && slices.Contains(s.Regions, r.ServedBy) })
		deletable := slices.ContainsFunc(records, deletesOrExpires)
		if shown.Class != p.class || shown.Status != http.StatusOK || acknowledged < 0 || deletable || p.requestBody(&shown.body) == "" {
			continue
		}
		if violated, uncertain := checkRecord(records, s); violated || uncertain {
			continue
		}
		planted := p.asRecord(records[acknowledged], shown, s.Vector.Clone())
		if violated, _ := checkRecord(append(records, planted), s); !violated {
			return fmt.Errorf("%s was planted in %v %s, and not found", p.description, p.class, shown.Key)
		}
		return nil
	}
	return fmt.Errorf("%s could not be planted: no key is fit for it", p.description)
}

// asRecord returns the planted write as a history record that follows, and has observed, all other operations.
func (p plantedFault) asRecord(template history.Record, finalRead *FinalRead, seen crdt.Vector) history.Record {
	log := crdt.Origin{Region: template.ServedBy, Epoch: 1}
	for o := range seen {
		if o.Region == log.Region {
			log.Epoch = max(log.Epoch, o.Epoch)
		}
	}
	seen[log]++
	template.Kind, template.RequestBody, template.Status = p.kind, json.RawMessage(p.requestBody(&finalRead.body)), http.StatusCreated
	template.Response = fmt.Appendf(nil, `{"claimant":"planted","version_vector":%q}`, seen)
	template.StartNanos, template.EndNanos = finalReadTime-2, finalReadTime-1
	return template
}

// checkRecord reports whether the final state is inconsistent with the given history records, which must all be writes
// to one key. It also reports whether any of them may or may not count, because its outcome is unknown, or because it
// follows the end of a log that was lost with disks.
func checkRecord(records []history.Record, s *FinalState) (violated, uncertain bool) {
	of := *s
	of.FinalReads = slices.DeleteFunc(slices.Clone(s.FinalReads), func(a FinalRead) bool { return a.Class != records[0].Class || a.Key != records[0].Key })
	j, err := newChecker(&history.History{Records: records}, &of)
	if err != nil {
		return true, false
	}
	j.checkFinalState()
	j.checkHandles()
	return j.buildReport().NumViolations() > 0, slices.ContainsFunc(j.ops, func(o *operation) bool {
		end, truncated := j.lastSurvivingSeqs[o.servingLogHead.origin]
		return o.Outcome == measure.Unknown || truncated && o.servingLogHead.seq > end
	})
}
