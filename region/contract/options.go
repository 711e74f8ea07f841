package contract

import (
	"cmp"
	"strconv"
	"strings"
	"time"

	"github.com/pangea-db/pangea/region"
)

// RecordOptions are the expiry and the condition of a write, from its headers or from its line of a batch.
type RecordOptions struct {
	Expiry    Expiry
	Condition Condition
}

// HasExpiryOrCondition reports whether any option is set.
func (o *RecordOptions) HasExpiryOrCondition() bool { return o.Expiry.IsSet() || o.Condition.IsSet() }

// CheckClass refuses any option for a class that has none.
func (o *RecordOptions) CheckClass(class region.Class) error {
	if (class == region.Handle || class == region.Stock) && o.HasExpiryOrCondition() {
		return Malformed.WithDetail(`Leave out X-Expires, If-Match and If-None-Match, or "expires", "if_match" and "if_none_match": a %s does not expire, and takes no condition.`, class)
	}
	return nil
}

// CopyTo copies the options to w, without checking them.
func (o *RecordOptions) CopyTo(w *region.Write) {
	w.Expires, w.ExpiresAfter = o.Expiry.at, o.Expiry.after
	w.MustExist, w.MustNotExist, w.IfMatch = o.Condition.MustExist, o.Condition.MustNotExist, o.Condition.etags
}

// ApplyTo copies the options to w, and returns an error if they do not suit its operation or class.
func (o *RecordOptions) ApplyTo(w *region.Write) error {
	o.CopyTo(w)
	switch {
	case w.Op == region.DeleteRecord && o.Expiry.IsSet():
		return Malformed.WithDetail(`Leave out X-Expires and "expires": a deletion removes the record at once.`)
	case w.Op == region.SetExpiry && !o.Expiry.IsSet():
		return Malformed.WithDetail(`Send X-Expires or "expires": a duration such as 30m, a time, or never.`)
	case w.IfMatch != nil && w.Class() != region.Profile && w.Class() != region.Prefs:
		return Malformed.WithDetail(`Send If-Match, or "if_match", as *, which means that the record exists: only profiles and prefs have entity tags.`)
	}
	return nil
}

// ParseExpiryBody replaces the expiry by that in the body of a request to /expire, if it has one.
func (o *RecordOptions) ParseExpiryBody(scratch *[]byte, body []byte) error {
	in, err := parseBodyObject(scratch, body, "expires")
	if err == nil && isPresentAndNotNull(in[0]) {
		o.Expiry, err = parseExpiryMember(in[0])
	}
	return err
}

// maxETags limits the number of entity tags in one condition.
const maxETags = 100

// Condition is what If-Match or If-None-Match requires of a record. At most one field is set.
type Condition struct {
	MustExist, MustNotExist bool
	etags                   []region.ETag
}

// IsSet reports whether anything is required.
func (c Condition) IsSet() bool { return c.MustExist || c.MustNotExist || c.etags != nil }

// Parse sets the condition of a write from the value of If-Match or, if negated, of If-None-Match.
func (c *Condition) Parse(value string, negated bool) error {
	etags, wildcard := ParseETags(value)
	switch {
	case negated && !wildcard:
		return Malformed.WithDetail(`Send If-None-Match, or "if_none_match", as * to write only a record that is absent, not %.40q.`, value)
	case negated:
		c.MustNotExist = true
	case !wildcard && etags == nil:
		return Malformed.WithDetail(`Send If-Match, or "if_match", as * or as 1 to %d entity tags from earlier responses, not %.40q.`, maxETags, value)
	default:
		c.MustExist, c.etags = wildcard, etags
	}
	if c.MustNotExist && (c.MustExist || c.etags != nil) {
		return Malformed.WithDetail("Send either If-Match or If-None-Match: no record satisfies both.")
	}
	return nil
}

// ParseETags parses "*" or a list of entity tags, and returns neither if the list is invalid. Quotes are optional, because
// shells remove them. It ignores what proxies add to the tag of a response that they compress: nginx prepends W/, and
// Apache appends the encoding, as in "1f-gzip".
func ParseETags(list string) (etags []region.ETag, wildcard bool) {
	for text := range strings.SplitSeq(list, ",") {
		if text = strings.TrimSpace(text); text == "*" {
			wildcard = true
		} else if text != "" {
			tag, _, _ := strings.Cut(strings.Trim(strings.TrimPrefix(text, "W/"), `"`), "-")
			etags = append(etags, region.ParseETag(tag))
		}
		if len(etags) > maxETags || wildcard && etags != nil {
			return nil, false
		}
	}
	return etags, wildcard
}

// maxExpiryDays limits an expiry that is given as a duration.
const maxExpiryDays = 36_500

// Expiry is the expiry that a request asks for. At most one field is set.
type Expiry struct {
	at    region.Expiry
	after time.Duration // counted from the commit
}

// IsSet reports whether the request names an expiry.
func (e Expiry) IsSet() bool { return e != Expiry{} }

// parseExpiryMember parses the JSON value of a member "expires".
func parseExpiryMember(raw []byte) (Expiry, error) {
	return ParseExpiry(`"expires"`, cmp.Or(string(unquote(raw)), string(raw)))
}

// ParseExpiry parses "never", a duration, or a time with a zone. name identifies the header or member in errors.
func ParseExpiry(name, value string) (Expiry, error) {
	if strings.EqualFold(value, string(region.NeverExpires)) {
		return Expiry{at: region.NeverExpires}, nil
	}
	if after, ok := parseDuration(value); ok {
		return Expiry{after: after}, nil
	}
	t, ok := ParseTime(value)
	if _, fits := region.ExpiryAt(t).Time(); !ok || !fits {
		return Expiry{}, Malformed.WithDetail("Send %s as a positive duration such as 90s, 30m, 12h or 7d (at most %dd), "+
			"as a date and time with Z, UTC or a numeric offset, such as 2026-12-24T00:00:00Z, or as never, not %.40q.", name, maxExpiryDays, value)
	}
	if t.Unix() < 0 { // A time before 1970 is probably an unset value, such as Go's zero time.
		return Expiry{}, Malformed.WithDetail("Send %s as a time from 1970 on, or as never, not %.40q.", name, value)
	}
	return Expiry{at: region.ExpiryAt(t)}, nil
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
	if t, err := time.Parse(time.RFC3339, value); err == nil || len(value) > MaxNameBytes {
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
