package records

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/lab/trend"
)

// listingResult is the result of paging through all records once.
type listingResult struct {
	KeysWritten   int           `json:"keys"`
	ListedInOrder int           `json:"listed"`   // keys returned in the expected position
	OutOfOrder    int           `json:"wrong"`    // keys returned in any other position
	FirstPagesP50 time.Duration `json:"first_ns"` // median latency of the first hundred pages
	LastPagesP50  time.Duration `json:"last_ns"`
}

func listingTestKey(i int) string { return fmt.Sprintf("listed:%09d", i) }

// measureListing writes the test records, pages through them to check their order, and times the first and last pages.
func (t *experimentRun) measureListing(ctx context.Context) error {
	l := &t.Listing
	l.KeysWritten = t.Int("keys")
	err := t.populate(ctx, l.KeysWritten, func(i int) string {
		return fmt.Sprintf(`{"op":"profile.put","key":%q,"value":{"n":%d}}`, listingTestKey(i), i)
	})
	if err != nil {
		return err
	}
	t.Logf("listing %d records", l.KeysWritten)
	var starts []string
	for after, more := "", true; more && ctx.Err() == nil; more = after != "" {
		starts = append(starts, after)
		if after, err = t.checkPageOrder(after); err != nil {
			return err
		}
	}
	return t.timePages(starts[:min(len(starts), 100)], starts[max(0, len(starts)-100):])
}

func (t *experimentRun) readPage(after string) (request.Response, error) {
	return t.sendRequest(request.List("profile", request.Range{Prefix: "listed:", After: after, PageSize: 100}))
}

func (t *experimentRun) checkPageOrder(after string) (next string, err error) {
	a, err := t.readPage(after)
	if err != nil {
		return "", err
	}
	var items []struct{ Key string }
	err = json.Unmarshal(a.Items, &items)
	for _, item := range items {
		if l := &t.Listing; item.Key == listingTestKey(l.ListedInOrder) {
			l.ListedInOrder++
		} else {
			l.OutOfOrder++
		}
	}
	return a.NextCursor, err
}

// timePages times the first and the last pages alternately, so that noise on the machine affects both equally.
func (t *experimentRun) timePages(first, last []string) error {
	var took [2][]time.Duration
	for i := range first {
		for end, after := range []string{first[i], last[i]} {
			begun := time.Now()
			if _, err := t.readPage(after); err != nil {
				return err
			}
			took[end] = append(took[end], time.Since(begun))
		}
	}
	t.Listing.FirstPagesP50, t.Listing.LastPagesP50 = trend.MedianDuration(took[0]), trend.MedianDuration(took[1])
	return nil
}
