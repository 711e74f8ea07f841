package service

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/contract"
	"github.com/pangea-db/pangea/region/index"
)

const (
	MaxPageBytes          = 1 << 20 // the size at which a page of List or Query is cut off
	MaxReadBytes          = 8 << 20 // the size limit of the result of Read
	maxSkippedRowsPerPage = 10_000  // a page is cut off after skipping this many expired or deleted rows
)

// ErrReadTooLarge means that the records of a Read exceed MaxReadBytes.
var ErrReadTooLarge = errors.New("the records are too large for one response")

// Record is the result of Get. The Members of its Item are used only for prefs.
type Record struct {
	region.Item
	Content string // the value of a profile, counter or text
	Tags    []string
	Stock   crdt.Stock
}

// hideIfExpired makes item absent if it has expired, and reports whether it did. The tables keep such a record until the
// garbage collector deletes it. If now is zero, it is set when first needed, so that several items share one time.
func (s *Service) hideIfExpired(item *region.Item, now *time.Time) bool {
	if item.Expires != "" && now.IsZero() {
		*now = s.Positions.WorldClock()
	}
	expired := item.Expires.Passed(*now)
	if expired || !item.Exists { // An emptied record may still have an expiry, which no read shows.
		*item = region.Item{Ref: item.Ref}
	}
	return expired
}

// Get reads a record of any class but handles. If part is not nil, it selects some tags of a set.
func (r *Request) Get(ctx context.Context, ref region.Ref, part *region.TagQuery) (rec Record, err error) {
	absent := Record{Item: region.Item{Ref: ref}}
	switch rec, err = absent, r.s.CheckRecord(ref); {
	case err != nil:
	case part != nil:
		rec.Item, err = r.s.Reader.TagPage(ctx, ref.Key, *part)
		rec.Ref, rec.Tags = ref, rec.MemberNames()
	case !ref.Class.Deletable():
		err = r.load(ctx, &rec)
	default: // Read the expiry twice, because a concurrent write may set one or replace an expired record.
		if rec.Expires, err = r.s.Reader.Expires(ctx, ref); err != nil || r.s.hideIfExpired(&rec.Item, new(time.Time)) {
			return absent, err
		}
		if err = r.load(ctx, &rec); err == nil {
			rec.Expires, err = r.s.Reader.Expires(ctx, ref)
		}
	}
	if err != nil || !rec.Exists || r.s.hideIfExpired(&rec.Item, new(time.Time)) {
		return absent, err
	}
	return rec, nil
}

// load reads the content of rec, even if it has expired.
func (r *Request) load(ctx context.Context, rec *Record) (err error) {
	switch rec.Class {
	case region.Profile:
		rec.Content, rec.ETag, rec.Exists, err = r.s.Reader.Profile(ctx, rec.Key)
	case region.Counter:
		rec.Content, err = r.s.Reader.Counter(ctx, rec.Key)
	case region.Tags:
		rec.Tags, err = r.s.Reader.Tags(ctx, rec.Key)
	case region.Prefs:
		rec.Members, rec.ETag, rec.Exists, err = r.s.Reader.Prefs(ctx, rec.Key)
	case region.Stock:
		rec.Stock, err = r.s.Reader.Stock(ctx, rec.Key)
	case region.Text:
		var at crdt.Vector
		if rec.Content, at, err = r.s.Reader.Text(ctx, rec.Key); err == nil && !r.Vector.Covers(at) {
			r.Vector = at // The text includes newer edits.
		}
	default:
		return errors.ErrUnsupported
	}
	rec.Exists = rec.Exists || rec.Content != "" || len(rec.Tags) > 0 || rec.Class == region.Stock
	return err
}

// ReadBack is Get after a Write, outside a View. An error does not mean that nothing was written.
func (r *Request) ReadBack(ctx context.Context, ref region.Ref) (Record, error) {
	rec, err := r.Get(ctx, ref, nil)
	return rec, cmp.Or(err, r.checkRollback())
}

// Lookup is one of the records of a Read.
type Lookup struct {
	region.Ref
	Part *region.TagQuery // nil unless only some tags of a set are wanted
	Err  error
}

// Read reads records from one snapshot. It sets Err in the lookups that it refuses. The page has an item for each lookup
// without an Err, and a handle is named there by its stored spelling.
func (r *Request) Read(ctx context.Context, lookups []Lookup) (page region.Page, err error) {
	refs, parts := make([]region.Ref, 0, len(lookups)), map[int]region.TagQuery{}
	for i, l := range lookups {
		if lookups[i].Err = cmp.Or(l.Err, r.s.CheckRecord(l.Ref)); lookups[i].Err != nil {
			continue
		}
		if l.Class == region.Handle {
			if l.Key, err = r.s.Handles.StoredSpelling(ctx, l.Key); err != nil {
				return page, err
			}
		}
		if l.Part != nil {
			parts[len(refs)] = *l.Part
		}
		refs = append(refs, l.Ref)
	}
	if page, err = r.s.Reader.Read(ctx, refs, parts, MaxReadBytes); err != nil || page.More {
		return region.Page{}, cmp.Or(err, ErrReadTooLarge)
	}
	var now time.Time
	for i := range page.Items {
		r.s.hideIfExpired(&page.Items[i], &now)
	}
	return page, nil
}

// List reads a page of records. It omits leftover records whose keys are now pinned to another region. The cursor must
// not reveal such a key either, and points to the end of the pinned prefix instead.
func (r *Request) List(ctx context.Context, of region.Range) (region.Page, error) {
	of.Now, of.MaxSkippedRows = r.s.Positions.WorldClock(), maxSkippedRowsPerPage
	page, err := r.s.Reader.List(ctx, of, MaxPageBytes)
	page.Items = slices.DeleteFunc(page.Items, func(item region.Item) bool { return r.s.checkResidency(item.Ref) != nil })
	if pinned, ok := errors.AsType[*region.PinnedError](r.s.checkResidency(region.Ref{Class: of.Class, Key: page.Next})); ok {
		if page.Next = pinned.Prefix; !of.Descending {
			page.Next = maxKeyWithPrefix(pinned.Prefix)
		}
	}
	return page, err
}

// maxKeyWithPrefix returns the greatest valid key with prefix. It pads the prefix to the maximum length with the greatest
// characters that fit.
func maxKeyWithPrefix(prefix string) string {
	room := max(0, contract.MaxNameBytes-len(prefix))
	return prefix + strings.Repeat("\U0010ffff", room/4) + [...]string{"", "~", "\u07ff", "\uffff"}[room%4]
}

// Query counts the matches in an index, or reads a page of them. A page must not end at a leftover record whose key is
// now pinned to another region, because the cursor would reveal its key and values. Such a page is empty, and is skipped,
// until ctx ends.
func (r *Request) Query(ctx context.Context, q contract.IndexRequest) (count int, page region.Page, err error) {
	now, pins := r.s.Positions.WorldClock(), r.s.Topology().Pins.Overlapping(q.Prefix)
	for scan := q.Scan; ; scan, _ = q.Plan(q.Query) { // The cursor of a page is valid.
		scan.Limit, scan.Now, scan.MaxSkipped, scan.Pins, scan.Region = q.Limit, now, maxSkippedRowsPerPage, pins, r.s.Region
		if q.Counts {
			if count, page, err = r.s.Indexes.CountIndex(ctx, scan); errors.Is(err, index.ErrTooManyToCount) {
				err = contract.InvalidIndexQuery(q.QueryError(err))
			}
			return count, page, err
		}
		page, err = r.s.Indexes.QueryIndex(ctx, scan, MaxPageBytes)
		if err != nil || page.Next == "" || len(page.Items) > 0 || r.s.checkResidency(region.Ref{Class: q.Class, Key: q.CursorKey(page.Next)}) == nil {
			return 0, page, err
		}
		q.Query.After = page.Next
	}
}
