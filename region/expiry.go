package region

import "time"

// Expiry is the time at which a record expires, in UTC with milliseconds: "2026-12-24T00:00:00.000Z". String order is
// chronological, and NeverExpires sorts last. The empty string means no expiry.
type Expiry string

// NeverExpires is the Expiry with which a write removes a record's expiry.
const NeverExpires Expiry = "never"

const expiryLayout = "2006-01-02T15:04:05.000Z"

// ExpiryAt converts t, which must lie in the years 0 to 9999, to an Expiry.
func ExpiryAt(t time.Time) Expiry { return Expiry(t.UTC().Format(expiryLayout)) }

// Time parses the expiry. It returns false if the expiry is empty, NeverExpires or malformed.
func (e Expiry) Time() (time.Time, bool) {
	t, err := time.Parse(expiryLayout, string(e))
	return t, err == nil && len(e) == len(expiryLayout)
}

// Passed reports whether e is set and is not later than now.
func (e Expiry) Passed(now time.Time) bool { return e != "" && e <= ExpiryAt(now) }
