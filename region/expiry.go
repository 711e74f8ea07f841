package region

import "time"

// Expiry is when a record ends, in UTC to the millisecond: "2026-12-24T00:00:00.000Z". Expiries sort as their texts do, and Never
// after all of them. The empty one is none.
type Expiry string

// Never takes an expiry back.
const Never Expiry = "never"

const expiryLayout = "2006-01-02T15:04:05.000Z"

// ExpiryAt returns the expiry at a time of the years 0 to 9999.
func ExpiryAt(t time.Time) Expiry { return Expiry(t.UTC().Format(expiryLayout)) }

// Time is when the record ends; false if e is no time.
func (e Expiry) Time() (time.Time, bool) {
	t, err := time.Parse(expiryLayout, string(e))
	return t, err == nil && len(e) == len(expiryLayout)
}

// Passed reports whether the record has ended by now.
func (e Expiry) Passed(now time.Time) bool { return e != "" && e <= ExpiryAt(now) }
