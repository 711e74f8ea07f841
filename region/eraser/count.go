package eraser

import (
	"context"
	"strconv"
	"time"

	"github.com/pangea-db/pangea/region"
)

// matchCountTimeLimit limits the time spent counting the records that an erasure matches. It must stay well below the 2 s
// after which clients fail over to another region.
const matchCountTimeLimit = time.Second

// CountMatches counts the records and handles (unique names) in this region that an erasure of the subject would
// remove. It changes nothing.
func (e *Eraser) CountMatches(ctx context.Context, subject region.Subject) (m region.ErasureMatchCounts, err error) {
	spans, deadline, names := subject.KeyRanges(), time.Now().Add(matchCountTimeLimit), map[string]bool{}
	terms, found := indexPatterns(subject), map[string]bool{}
	scan := func(class region.Class, next func(after region.ErasureMatch) ([]region.ErasureMatch, error)) error {
		for last := (region.ErasureMatch{}); ; {
			page, err := next(last)
			for _, last = range page {
				if !last.NeedsDeletion {
					continue
				}
				for _, term := range terms.MatchingIDs(class, last.Key, last.Claimant) {
					found[term] = true
				}
				if class == region.Handle {
					names[last.Key] = true // a set avoids double counting, because a handle can match by both its name and its holder
				} else {
					m.Records++
				}
			}
			if err != nil || len(page) < recordsPerPage {
				return err
			}
			if time.Now().After(deadline) {
				m.More = true
				return nil
			}
		}
	}
	for _, class := range erasableClasses() {
		if err := scan(class, func(after region.ErasureMatch) ([]region.ErasureMatch, error) {
			return e.Store.FindErasable(ctx, class, spans, after.Key, recordsPerPage)
		}); err != nil {
			return m, err
		}
	}
	err = scan(region.Handle, func(after region.ErasureMatch) ([]region.ErasureMatch, error) {
		return e.Store.HandlesByClaimant(ctx, spans.Claimants, after, recordsPerPage)
	})
	m.Handles = len(names)
	if len(found) > 0 && !m.More {
		m.Unmatched = terms.Len() - len(found)
	}
	return m, err
}

// indexPatterns indexes each prefix and key of an erasure request under its own ID, so that CountMatches can find those
// that match nothing.
func indexPatterns(s region.Subject) *region.ErasureIndex {
	terms := &region.ErasureIndex{}
	for i, prefix := range s.Prefixes {
		terms.Add(strconv.Itoa(i), region.Subject{Prefixes: []string{prefix}})
	}
	for i, key := range s.Keys {
		terms.Add(strconv.Itoa(len(s.Prefixes)+i), region.Subject{Keys: []string{key}})
	}
	return terms
}
