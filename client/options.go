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
	once     string
	ack      Ack
	expires  string // as in X-Expires
	ifExists bool
}

// Once names a write with 1 to 256 bytes, so that a repeat of it has no effect for 24 h. Only the
// region that made it knows the name: a client sends repeats of its last 10,000 named writes there.
// Without a name, each call is a new write.
func Once(name string) Option { return func(o *options) { o.once = name } }

// With sets who must have stored this write, in place of Config.Ack.
func With(ack Ack) Option { return func(o *options) { o.ack = ack } }

// Until sets when the record ends, to the millisecond: from then on it reads as deleted. A write without it leaves the time as
// it is. The zero time means Forever. It is not for Delete, handles or stock.
func Until(end time.Time) Option {
	if end.IsZero() {
		return Forever()
	}
	return func(o *options) { o.expires = end.UTC().Truncate(time.Millisecond).Format(time.RFC3339Nano) }
}

// Forever takes back the time at which the record ends.
func Forever() Option { return func(o *options) { o.expires = "never" } }

// IfExists makes the write fail with ErrGone unless the record exists in the region that answers. It is not for handles or stock.
func IfExists() Option { return func(o *options) { o.ifExists = true } }

// changed returns o after the changes.
func (o options) changed(changes []Option) options {
	for _, change := range changes {
		change(&o)
	}
	return o
}

// aboutRecord reports whether o says something about the record, and not only about the request.
func (o options) aboutRecord() bool { return o.expires != "" || o.ifExists }

// apply sets the headers of a write.
func (o options) apply(r *request.Request) error {
	if len(o.once) > 256 || strings.ContainsFunc(o.once, unicode.IsControl) || !o.ack.valid() {
		return fmt.Errorf("client: the name %.40q of a write has control characters or over 256 bytes, or %q is not local, peer or all", o.once, o.ack)
	}
	r.Once, r.Ack, r.Expires, r.IfMatch = o.once, string(o.ack), o.expires, o.ifExists
	return nil
}
