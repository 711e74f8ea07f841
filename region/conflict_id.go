package region

import (
	"fmt"
	"math"
	"strconv"
	"strings"

	"github.com/pangea-db/pangea/crdt"
)

// ConflictID identifies a recorded conflict. Its text is us-17, or us.2-17 in epoch 2 of the
// region. Each region numbers its own conflicts. No number is used twice, since a database that
// was lost, restored or copied continues in a new epoch (I14).
type ConflictID struct {
	Region string
	Number int64 // a serial number that is unique within the region; below math.MaxInt64
}

// FirstConflictNumber returns the number of the first conflict in an epoch.
func FirstConflictNumber(epoch uint32) int64 {
	if epoch == 1 {
		return 1
	}
	return int64(epoch)<<32 + 1
}

// String returns the text form, which ParseConflictID parses.
func (id ConflictID) String() string {
	if epoch := id.Number >> 32; epoch > 1 {
		return fmt.Sprintf("%s-%d", crdt.Origin{Region: id.Region, Epoch: uint32(epoch)}, id.Number&math.MaxUint32)
	}
	return fmt.Sprintf("%s-%d", id.Region, id.Number)
}

// MarshalText implements encoding.TextMarshaler.
func (id ConflictID) MarshalText() ([]byte, error) { return []byte(id.String()), nil }

// UnmarshalText implements encoding.TextUnmarshaler.
func (id *ConflictID) UnmarshalText(text []byte) (err error) {
	*id, err = ParseConflictID(string(text))
	return err
}

// ParseConflictID parses an ID such as "us-17".
func ParseConflictID(text string) (ConflictID, error) {
	at := max(strings.LastIndexByte(text, '-'), 0)
	log, err := crdt.ParseOrigin(text[:at])
	bits, before := 63, int64(0)
	if log.Epoch > 1 {
		bits, before = 32, FirstConflictNumber(log.Epoch)-1
	}
	n, malformed := strconv.ParseUint(strings.TrimPrefix(text[at:], "-"), 10, bits)
	id := ConflictID{log.Region, before + int64(n)}
	if err != nil || malformed != nil || n == 0 || id.Number == math.MaxInt64 {
		return ConflictID{}, fmt.Errorf("%.40q is not a conflict id, such as us-17 or us.2-17", text)
	}
	return id, nil
}
