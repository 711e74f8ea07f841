package api

import (
	"cmp"
	"strconv"
	"strings"
	"time"

	"github.com/pangea-db/pangea/region"
)

// maxExpiryDays limits an expiry that is given as a duration.
const maxExpiryDays = 36_500

// expiry is the expiry that a request asks for. At most one field is set.
type expiry struct {
	at    region.Expiry
	after time.Duration // counted from the commit
}

func (e expiry) isSet() bool { return e != expiry{} }

// parseExpiryMember parses the JSON value of a member "expires".
func parseExpiryMember(raw []byte) (expiry, error) {
	return parseExpiry(`"expires"`, cmp.Or(unquote(raw), string(raw)))
}

// parseExpiry parses "never", a duration, or a time with a zone. name identifies the header or member in errors.
func parseExpiry(name, value string) (expiry, error) {
	if strings.EqualFold(value, string(region.NeverExpires)) {
		return expiry{at: region.NeverExpires}, nil
	}
	if after, ok := parseDuration(value); ok {
		return expiry{after: after}, nil
	}
	t, ok := ParseTime(value)
	if _, fits := region.ExpiryAt(t).Time(); !ok || !fits {
		return expiry{}, problemMalformed.withDetail("Send %s as a positive duration such as 90s, 30m, 12h or 7d (at most %dd), "+
			"as a date and time with Z, UTC or a numeric offset, such as 2026-12-24T00:00:00Z, or as never, not %.40q.", name, maxExpiryDays, value)
	}
	if t.Unix() < 0 { // A time before 1970 is probably an unset value, such as Go's zero time.
		return expiry{}, problemMalformed.withDetail("Send %s as a time from 1970 on, or as never, not %.40q.", name, value)
	}
	return expiry{at: region.ExpiryAt(t)}, nil
}

// parseDuration parses a positive duration in Go's syntax, which may begin with a number of days: 90s, 1h30m, 7d, 1d12h.
// It refuses a capital M, which often means months.
func parseDuration(value string) (time.Duration, bool) {
	if strings.ContainsAny(value, "M:-") {
		return 0, false
	}
	days, rest, hasDays := strings.Cut(strings.ToLower(value), "d")
	if !hasDays {
		days, rest = "0", days
	}
	n, daysErr := strconv.ParseFloat(days, 64)
	d, err := time.ParseDuration(cmp.Or(rest, "0"))
	total := n + d.Hours()/24
	d += time.Duration(n * float64(24*time.Hour))
	return d, daysErr == nil && err == nil && total <= maxExpiryDays && d > 0
}

// ParseTime reads a time as common languages, databases and tools print it. It refuses what is ambiguous: no zone, only an
// abbreviation such as CST, or a year of two digits.
func ParseTime(value string) (time.Time, bool) {
	value = strings.ToUpper(value)
	if t, err := time.Parse(time.RFC3339, value); err == nil || len(value) > maxNameBytes {
		return t, err == nil
	}
	for _, comment := range []string{"[", " (", " M="} { // Strip suffixes: Java and JavaScript append the zone's name, and Go appends its monotonic clock.
		if before, after, _ := strings.Cut(value, comment); !strings.Contains(after, ",") { // Keep a suffix with a comma, so that a list of several times is rejected.
			value = before
		}
	}
	if f := strings.Fields(value); len(f) == 4 && strings.HasPrefix(f[2], f[3]) { // Go prints an unnamed zone as "+0100 +0100".
		value = strings.Join(f[:3], " ")
	}
	for _, r := range [][2]string{{"GMT", "Z"}, {"UTC", "Z"}, {"Z+", "+"}, {"Z-", "-"}, {"+0000 Z", "Z"}, {" Z", "Z"}, {" +", "+"}, {" -", "-"}} {
		value = strings.Replace(value, r[0], r[1], 1)
	}
	for _, layout := range []string{ // In these layouts, Z is a placeholder for each zone format tried below.
		"Mon, 2 Jan 2006 15:04:05Z", "2006-01-02 15:04:05Z", "2006-01-02T15:04:05Z", "2006-01-02T15:04Z", "2006-01-02 15:04Z", "20060102T150405Z",
		"2006-01-02 15:04:05Z MST", "2 Jan 2006 15:04:05Z", "Mon, 2-Jan-2006 15:04:05Z", "Mon Jan 2 2006 15:04:05Z", "Mon Jan 2 15:04:05Z 2006",
		"Mon Jan 2 3:04:05 PMZ 2006",
	} {
		for _, zone := range []string{"Z07:00", "Z0700", "Z07"} {
			if t, err := time.Parse(strings.Replace(layout, "Z", zone, 1), value); err == nil {
				return t, true
			}
		}
	}
	return time.Time{}, false
}
