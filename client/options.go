package client

import (
	"fmt"
	"strings"
	"time"
	"unicode"

	"github.com/pangea-db/pangea/internal/request"
)

// Option changes a single write.
type Option func(*options)

type options struct {
	idempotencyKey string
	ack            Ack
	expires        string // the value of the X-Expires header
	ifExists       bool
}

// Once gives a write an idempotency key of 1 to 256 bytes, so that repeating the write within 24 h has no effect. Only
// the region that performed the write knows the key, so a client remembers that region for its last 10,000 keys.
// Without Once, each call is a new write.
func Once(name string) Option { return func(o *options) { o.idempotencyKey = name } }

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

// Forever removes the record's expiry.
func Forever() Option { return func(o *options) { o.expires = "never" } }

// IfExists makes the write fail with ErrGone unless the record exists in the responding region. It does not apply to
// the classes handle and stock.
func IfExists() Option { return func(o *options) { o.ifExists = true } }

// with returns a copy of o with opts applied.
func (o options) with(opts []Option) options {
	for _, change := range opts {
		change(&o)
	}
	return o
}

// hasExpiryOrIfExists reports whether Until, Forever or IfExists is set.
func (o options) hasExpiryOrIfExists() bool { return o.expires != "" || o.ifExists }

// apply validates the options and copies them into the write request r.
func (o options) apply(r *request.Request) error {
	if len(o.idempotencyKey) > 256 || strings.ContainsFunc(o.idempotencyKey, unicode.IsControl) || !o.ack.valid() {
		return fmt.Errorf("client: the name %.40q of a write has control characters or over 256 bytes, or %q is not local, peer or all", o.idempotencyKey, o.ack)
	}
	r.IdempotencyKey, r.Ack, r.Expires, r.IfMatch = o.idempotencyKey, string(o.ack), o.expires, o.ifExists
	return nil
}
