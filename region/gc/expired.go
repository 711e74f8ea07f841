package gc

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/position"
	"github.com/pangea-db/pangea/region/store"
)

const (
	// clockMargin is by how much the regions may differ in the time at which they hide a record.
	clockMargin = time.Second
	// remoteDelay is how long a region leaves an expired record to the region that set the expiry.
	remoteDelay = 30 * time.Second
	// stepRecords bounds the records that a step deletes. Texts are read as a whole, so transactionBytes bounds them too.
	stepRecords = 250
)

// expiryJob deletes expired records of one kind, by writes like those of a client. It waits until all regions have applied the expiry,
// and until this region has applied all that they wrote before it passed. Otherwise it could delete a record whose extension is still
// being replicated (expiry property 2). A pinned record needs no such wait, because only its home region writes it.
type expiryJob struct {
	*Collector
	name   string
	every  time.Duration
	pinned bool          // it deletes the records that are pinned to this region
	delay  time.Duration // if not zero, it deletes those whose expiry another region has set

	cursor  cursor
	limit   int   // the size of the next page
	failure error // the first of this round
}

func (c *Collector) expiryJobs() []*expiryJob {
	return []*expiryJob{
		{Collector: c, name: "expired", every: time.Second},
		{Collector: c, name: "expired_remote", every: 5 * time.Second, delay: remoteDelay},
		{Collector: c, name: "expired_pinned", every: time.Second, pinned: true},
	}
}

// noteExpiry has an expiry that was just committed searched for, if it lies behind the cursor of its job.
func (c *Collector) noteExpiry(expiry store.Part) {
	for _, j := range c.expiries {
		if j.cursor.passed(expiry) && j.selects(c.Tracker.Look(), expiry) {
			j.cursor.revisit(expiry)
		}
	}
}

// selects reports whether an expiry is of this job's kind.
func (j *expiryJob) selects(view position.View, expiry store.Part) bool {
	if _, home := view.Pins().Find(expiry.Key); home != "" {
		return j.pinned && home == j.Region
	}
	return !j.pinned && (expiry.Origin.Region != j.Region) == (j.delay > 0)
}

// due returns the latest expiry that may be due, and the vector that must cover it. until is zero if none is due.
func (j *expiryJob) due(view position.View) (until time.Time, seen crdt.Vector) {
	if j.pinned {
		return view.WorldClock(), view.Local().Applied
	}
	if until = view.CompleteUntil(); until.IsZero() {
		return until, nil
	}
	return until.Add(-clockMargin - j.delay), view.Stable()
}

// blocked says why the job can delete nothing now; "" if it can.
func (j *expiryJob) blocked(view position.View) string {
	switch ready, why := j.Tracker.Ready(); {
	case !ready:
		return "this region to be ready: " + why
	case !j.pinned && (!view.Met() || view.CompleteUntil().IsZero()):
		return cmp.Or(Away(view), "the reports of all regions")
	}
	return ""
}

func (j *expiryJob) step(ctx context.Context) (Progress, error) {
	view := j.Tracker.Look()
	if view.Local().Format < format.Deletion || j.pinned && !isHome(view, j.Region) {
		return Progress{}, nil
	}
	if why := j.blocked(view); why != "" {
		return j.waiting(ctx, view, why)
	}
	until, seen := j.due(view)
	span := j.cursor.next(view.Pins().Digest(), until, seen)
	j.limit = max(j.limit, stepRecords)
	page, err := j.Store.Ends(ctx, span.after, min(span.until, region.ExpiryAt(until)), j.limit)
	if err != nil {
		return Progress{}, err
	}
	due, read, p := j.choose(ctx, view, page, seen)
	p.More = j.cursor.advance(page[:read], read == len(page) && read < j.limit)
	j.limit = min(2*read, maxRows)
	if err := j.delete(ctx, due, seen); errors.Is(err, region.ErrUnavailable) && !store.Failed(err) {
		p.More, p.WaitsFor = false, "this region to accept writes: "+err.Error()
	} else {
		j.failure = cmp.Or(j.failure, err)
	}
	err = j.failure // The later steps of a round report it too, because the records are still there.
	if !p.More {
		j.failure = nil
	}
	if err != nil || p.More || p.WaitsFor != "" {
		return p, err
	}
	if j.pinned || view.WorldClock().Sub(until)-j.delay < slowEvery {
		return Progress{}, nil
	}
	return j.waiting(ctx, view, cmp.Or(Away(view), "the writes of all regions to be applied here"))
}

func isHome(view position.View, name string) bool {
	for _, home := range view.Pins() {
		if home == name {
			return true
		}
	}
	return false
}

// choose returns the first expiries of a page that are due, and how much of the page it has read for them.
func (j *expiryJob) choose(ctx context.Context, view position.View, page []store.Part, seen crdt.Vector) (due []store.Part, read int, p Progress) {
	for texts := 0; read < len(page) && len(due) < stepRecords && texts < transactionBytes; read++ {
		switch expiry := page[read]; {
		case !j.selects(view, expiry):
		case seen[expiry.Origin] < expiry.Seq:
			j.cursor.revisit(expiry)
		default:
			due = append(due, expiry)
			p.Add(expiredSince(expiry))
			if expiry.Class == region.Text {
				size, err := j.Store.LoadTexts(ctx, expiry.Key)
				if err != nil { // the writer tries again, and reports it
					size = transactionBytes
				}
				texts += size
			}
		}
	}
	return due, read, p
}

// delete deletes records unless their expiry has changed. Those that it fails to delete are found again in the next round.
func (j *expiryJob) delete(ctx context.Context, due []store.Part, seen crdt.Vector) (failure error) {
	writes := make([]region.Write, len(due))
	for i, expiry := range due {
		writes[i] = region.Write{Op: region.ExpireRecord, Of: expiry.Class, Key: expiry.Key, Value: expiry.Value, Seen: seen}
	}
	_, errs := j.Writer.DoAll(ctx, writes)
	for i, err := range errs {
		if err != nil {
			j.cursor.retry(due[i])
			failure = cmp.Or(failure, err)
		}
	}
	return failure
}

// waiting reports the job's records among the oldest expired ones.
func (j *expiryJob) waiting(ctx context.Context, view position.View, why string) (p Progress, err error) {
	page, err := j.Store.Ends(ctx, store.Part{}, region.ExpiryAt(view.WorldClock()), pageRows)
	for _, expiry := range slices.DeleteFunc(page, func(e store.Part) bool { return !j.selects(view, e) }) {
		p.Add(expiredSince(expiry))
		p.WaitsFor = why
	}
	return p, err
}

// expiredSince returns the time of an expiry, or the time when it was set if that is later.
func expiredSince(expiry store.Part) time.Time {
	at, _ := region.Expiry(expiry.Value).Time()
	if set := expiry.Stamp.Time(); set.After(at) {
		return set
	}
	return at
}
