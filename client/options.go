package client

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/url"
	"strings"
	"time"
	"unicode"

	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/internal/request"
)

// Option changes a single write.
type Option func(*options)

type options struct {
	idempotencyKey       string
	ack                  Ack
	expires              string // the value of the X-Expires header
	ifExists, repeatable bool
	ifMatch, ifNoneMatch string
	outcome              *Outcome
}

// Once gives a write an idempotency key of 1 to 256 bytes, so that repeating the write within 24 h has no effect. Only
// the region that performed the write knows the key, so a client remembers that region for its last 10,000 keys.
// Without Once, each call is a new write.
func Once(name string) Option { return func(o *options) { o.idempotencyKey = name } }

// Repeatable tells Session.Do that applying the batch twice does no harm. Unless Once is given too, the batch then has no
// idempotency key, for which a region would store each line's result for a day. Never use it with increments or edits.
func Repeatable() Option { return func(o *options) { o.repeatable = true } }

// With sets which regions must store this write before it is acknowledged. It overrides Config.Ack.
func With(ack Ack) Option { return func(o *options) { o.ack = ack } }

// Until sets the record's expiry, to the millisecond. From then on the record reads as deleted. A write without Until
// leaves the expiry unchanged. The zero time means Forever. Until does not apply to Delete, or to the classes handle
// and stock.
func Until(expiry time.Time) Option {
	if expiry.IsZero() {
		return Forever()
	}
	return func(o *options) { o.expires = expiry.UTC().Truncate(time.Millisecond).Format(time.RFC3339Nano) }
}

// TTL is like Until, but the record expires d after the commit, by the region's clock. The least d is 1 ms.
func TTL(d time.Duration) Option {
	return func(o *options) { o.expires = fmt.Sprintf("%dms", max(d.Milliseconds(), 1)) }
}

// Forever removes the record's expiry.
func Forever() Option { return func(o *options) { o.expires = "never" } }

// IfExists makes the write fail with ErrGone unless the record exists in the responding region. It does not apply to
// the classes handle and stock.
func IfExists() Option { return func(o *options) { o.ifExists = true } }

// IfAbsent is the opposite of IfExists: it makes the write fail with ErrExists if the responding region has the record.
func IfAbsent() Option { return func(o *options) { o.ifNoneMatch = "*" } }

// IfMatch makes a write to a profile or prefs fail with ErrChanged or ErrGone, unless the record has this entity tag in
// the responding region. Other regions are not asked. An empty tag matches no record.
func IfMatch(etag string) Option {
	return func(o *options) { o.ifMatch = cmp.Or(headerSafeETag(etag), "unknown") }
}

// headerSafeETag unquotes an entity tag, and escapes what no tag of a record contains, so that it matches nothing.
func headerSafeETag(etag string) string { return url.QueryEscape(request.BareETag(etag)) }

// Outcome is what a region has reported about one write.
type Outcome struct {
	ETag    string          // the entity tag of a profile or prefs after the write, or its current one after ErrChanged
	Value   json.RawMessage // the current value, after ErrChanged
	Changed *bool           // whether AddTag, RemoveTag, SetCounter or SetStock has changed the record; nil if the region did not say
}

// Report stores the outcome of the write in *into. For a write of a batch, pass it to Batch.Next. An atomic batch
// reports only a commit whose response has arrived.
func Report(into *Outcome) Option { return func(o *options) { o.outcome = into } }

// with returns a copy of o with opts applied.
func (o options) with(opts []Option) options {
	for _, change := range opts {
		change(&o)
	}
	return o
}

// requiredFormat returns the oldest format that supports the options. It is 0 if only Once and With are set.
func (o options) requiredFormat() format.Version {
	if o.outcome != nil {
		return format.Conditional
	}
	return request.Request{Expires: o.expires, IfMatch: o.ifExists, IfMatchETag: o.ifMatch, IfNoneMatch: o.ifNoneMatch}.RequiredFormat()
}

// apply validates the options and copies them into the write request r.
func (o options) apply(r *request.Request) error {
	if len(o.idempotencyKey) > 256 || strings.ContainsFunc(o.idempotencyKey, unicode.IsControl) || !o.ack.valid() {
		return fmt.Errorf("client: the name %.40q of a write has control characters or over 256 bytes, or %q is not local, peer or all", o.idempotencyKey, o.ack)
	}
	r.IfMatchETag, r.IfNoneMatch, r.MinFormat = o.ifMatch, o.ifNoneMatch, max(r.MinFormat, o.requiredFormat())
	r.IdempotencyKey, r.Ack, r.Expires, r.IfMatch = o.idempotencyKey, string(o.ack), o.expires, o.ifExists
	return nil
}
