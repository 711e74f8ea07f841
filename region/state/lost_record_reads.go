package state

import (
	"maps"

	"github.com/pangea-db/pangea/region"
)

// maxLostRowsPerQuery limits the tags and fields of possibly lost records that one query lists.
const maxLostRowsPerQuery = 50_000

// lossCandidate is what the read set knows about a record whose expiry the peers' entries change.
type lossCandidate struct {
	extended             bool // an event sets an expiry in the future, or removes the expiry
	expired              bool // an event deletes the record as expired, or sets an expiry in the past
	expiredAfterExtended bool
	requested            bool // the record's data rows are part of the read set
	truncated            bool // some of its tags or fields are not
}

// noteLossCandidate takes note of a peer's event that sets the record's expiry or deletes the record as expired.
func (r *Rows) noteLossCandidate(ref region.Ref, ev *region.Event) {
	if r.lossCandidates == nil {
		r.lossCandidates = map[region.Ref]lossCandidate{}
	}
	c := r.lossCandidates[ref]
	if ev.Expired || !outlasts(region.Expiry(ev.Value), r.Context.Now) {
		c.expired, c.expiredAfterExtended = true, c.extended
	} else {
		c.extended = true
	}
	r.lossCandidates[ref] = c
}

// AddLostRecordReads adds the rows of each record that the peers' entries may expire while it is unexpired here. The
// records' lifecycles must already be loaded. It reports whether the store must load more rows.
func (r *Rows) AddLostRecordReads() (more bool) {
	for ref, c := range r.lossCandidates {
		if c.requested = c.expiredAfterExtended || c.expired && outlasts(r.lifecycle(ref).Expires(), r.Context.Now); !c.requested {
			continue
		}
		if c.truncated = ref.Class == region.Prefs || ref.Class == region.Tags; !c.truncated {
			deletionRulesOf(ref.Class).addExistenceReads(r, ref.Key)
		}
		r.lossCandidates[ref], more = c, true
	}
	return more
}

// addLostMemberReads adds the tags and fields of possibly lost records to the read set. The records share the limit of
// a query equally. A second query divides it among those for which that was not enough.
func (r *Rows) addLostMemberReads(from MemberLister) error {
	limits := map[region.Ref]int{}
	for ref, c := range r.lossCandidates {
		if c.truncated {
			limits[ref] = 0
		}
	}
	for query := 0; query < 2 && len(limits) > 0; query++ {
		for ref := range limits {
			limits[ref] = 1 + min(maxLostMembers, maxLostRowsPerQuery/len(limits))
		}
		found, err := from.FirstMembers(limits)
		if err != nil {
			return err
		}
		maps.DeleteFunc(limits, func(ref region.Ref, limit int) bool {
			for _, name := range found[ref] {
				r.AddMemberRead(ref.Class, Member{ref.Key, name})
			}
			r.lossCandidates[ref] = lossCandidate{requested: true, truncated: len(found[ref]) == limit}
			return len(found[ref]) < limit || limit > maxLostMembers
		})
	}
	return nil
}
