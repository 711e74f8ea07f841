package crdt

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
)

// Origin identifies one log by its region and the epoch of that region's database (I14). A database that was lost,
// restored or copied continues in a new epoch.
type Origin struct {
	Region string
	Epoch  uint32 // starts at 1
}

// String returns the form stored in the database: "us" for epoch 1, and "us.2" for epoch 2.
func (o Origin) String() string {
	if o.Epoch == 1 {
		return o.Region
	}
	return o.Region + "." + strconv.FormatUint(uint64(o.Epoch), 10)
}

// FirstUnsynced is the lowest epoch for which Origin.Unsynced can be true.
const FirstUnsynced = 1 << 16

// Unsynced reports whether the region wrote this log before it had synchronized with any peer. The region may then have
// been running on a restored backup, unaware of some deletions; see Lifecycle.Spares.
//
// The flag is encoded in the epoch number (even, and at least FirstUnsynced), so that older builds can read such a log
// too.
func (o Origin) Unsynced() bool { return o.Epoch >= FirstUnsynced && o.Epoch%2 == 0 }

// ParseOrigin parses the output of Origin.String.
func ParseOrigin(s string) (Origin, error) {
	region, epoch, later := strings.Cut(s, ".")
	if region == "" {
		return Origin{}, fmt.Errorf("origin %q has no region", s)
	}
	if !later {
		return Origin{Region: region, Epoch: 1}, nil
	}
	n, err := strconv.ParseUint(epoch, 10, 32)
	if err != nil || n < 2 || epoch[0] == '0' || epoch[0] == '+' {
		return Origin{}, fmt.Errorf("origin %q: the epoch is a number from 2", s)
	}
	return Origin{Region: region, Epoch: uint32(n)}, nil
}

// MarshalText encodes o as String does, so that an Origin can be a key in a JSON object.
func (o Origin) MarshalText() ([]byte, error) { return []byte(o.String()), nil }

// UnmarshalText parses the output of MarshalText.
func (o *Origin) UnmarshalText(text []byte) (err error) {
	*o, err = ParseOrigin(string(text))
	return err
}

// Compare orders origins by region, then epoch.
func (o Origin) Compare(p Origin) int {
	return cmp.Or(cmp.Compare(o.Region, p.Region), cmp.Compare(o.Epoch, p.Epoch))
}
