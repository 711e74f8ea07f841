package importer

import (
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/pangea-db/pangea/client"
	"github.com/pangea-db/pangea/region/contract"
)

// An epoch time before 1973 or after 9999 is a duration, a placeholder, or in another unit.
const minEpochMillis, maxEpochMillis = 1e11, 253402300799999

// errExpired marks a row that is skipped, because writing it would delete the record.
var errExpired = errors.New("the expiry has passed")

func (r *record) hasExpired() bool {
	return r.expires != nil && !r.expires.IsZero() && r.expires.Before(time.Now())
}

func canExpire(class client.Class) bool {
	return class != client.ClassHandle && class != client.ClassStock
}

// setExpiry parses a time or, if it has a unit, an epoch time. It refuses durations, which
// would give another result in each run.
func (r *record) setExpiry(text, epochUnit string) error {
	if text = strings.TrimSpace(text); text == "" || strings.EqualFold(text, "never") || text == "infinity" {
		r.expires = &time.Time{}
		return nil
	}
	at, ok := contract.ParseTime(text)
	if epochUnit != "" {
		at, ok = parseEpoch(text, epochUnit)
	}
	switch {
	case !canExpire(r.Class):
		return fmt.Errorf("a %s cannot expire", r.Class)
	case !ok && epochUnit != "":
		return fmt.Errorf("with --epoch %s, the expiry %.40q is not a time from 1973 to 9999; check the unit, or leave the value empty for never", epochUnit, text)
	case !ok || at.Unix() < 0:
		return fmt.Errorf("the expiry %.40q must be a time from 1970 on with its zone, such as 2030-01-01T00:00:00Z; for seconds since 1970, add --epoch s", text)
	}
	r.expires = new(at.UTC().Truncate(time.Millisecond))
	return nil
}

// fillExpiry sets the expiry of r from the template of --expires. A row without a value in its first column never expires.
func (m *mapping) fillExpiry(r *record, values columnValues) error {
	if columns := m.expires.columns(); columns != nil && textOf(values[columns[0]]) == "" {
		return r.setExpiry("", "")
	}
	text, err := m.expires.expand(values)
	if err != nil {
		return err
	}
	return r.setExpiry(text, m.epoch)
}

// parseEpoch parses a number of seconds or milliseconds since 1970.
func parseEpoch(text, unit string) (time.Time, bool) {
	millis, err := strconv.ParseFloat(text, 64)
	if unit == "s" {
		millis *= 1000
	}
	return time.UnixMilli(int64(math.Round(millis))), err == nil && minEpochMillis <= millis && millis <= maxEpochMillis
}
