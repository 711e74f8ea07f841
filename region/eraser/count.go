package eraser

import (
	"context"
	"time"

	"github.com/pangea-db/pangea/region"
)

// countFor is the time after which Count reads only the first page of each class. Clients try the next region after 2 s.
const countFor = time.Second

// Count counts the records and handles of a subject that this region stores. It changes nothing.
func (e *Eraser) Count(ctx context.Context, subject region.Subject) (m region.Matched, err error) {
	spans, deadline, names := subject.Spans(), time.Now().Add(countFor), map[string]bool{}
	scan := func(class region.Class, next func(after region.Remnant) ([]region.Remnant, error)) error {
		for last := (region.Remnant{}); ; {
			page, err := next(last)
			for _, last = range page {
				if last.Due && class == region.Handle {
					names[last.Key] = true // its name and its claimant may both match
				} else if last.Due {
					m.Records++
				}
			}
			if err != nil || len(page) < pageRecords {
				return err
			}
			if time.Now().After(deadline) {
				m.More = true
				return nil
			}
		}
	}
	for _, class := range erasable() {
		if err := scan(class, func(after region.Remnant) ([]region.Remnant, error) {
			return e.Store.Remnants(ctx, class, spans, after.Key, pageRecords)
		}); err != nil {
			return m, err
		}
	}
	err = scan(region.Handle, func(after region.Remnant) ([]region.Remnant, error) {
		return e.Store.Claimed(ctx, spans.Claimants, after, pageRecords)
	})
	m.Handles = len(names)
	return m, err
}
