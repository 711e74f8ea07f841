package request

import (
	"net/http"
	"strconv"
)

// Level holds the unit counts of a stock, as known to the responding region.
type Level struct {
	Left   int64 `json:"left,omitempty"`   // unsold units in all regions, including frozen units
	Here   int64 `json:"here,omitempty"`   // units that the responding region can sell without contacting another
	Frozen int64 `json:"frozen,omitempty"` // units that no region sells until an operator releases them
}

// Reasons for refusing to take stock. Both problems include a Level, and mean that nothing was written.
const (
	SoldOut           Reason = "sold-out"    // fewer units are left than were requested
	EscrowUnavailable Reason = "rights-away" // enough units are left, but Problem.Region holds them or they are frozen
)

// FreezePath is the route that makes a region close its escrow account, which freezes the account's units.
const FreezePath = "/freeze"

// AddStock returns a request that puts units on sale.
func AddStock(key string, units int64) Request {
	return postAmount(recordPath("stock", key)+"/add", units)
}

// TakeStock returns a request that takes all of the given units or none.
func TakeStock(key string, units int64) Request {
	return postAmount(recordPath("stock", key)+"/take", units)
}

// ReleaseStock returns a request that puts the given number of frozen units back on sale, and discards the other frozen
// units.
func ReleaseStock(key string, units int64) Request {
	return postAmount(recordPath("release", key), units)
}

// Freeze returns a request that makes region close its escrow account. Any other region refuses the request.
func Freeze(region string) Request {
	return Request{Method: http.MethodPost, Path: FreezePath, Region: region}
}

func postAmount(path string, by int64) Request {
	return Request{Method: http.MethodPost, Path: path, Body: append(strconv.AppendInt([]byte(`{"by":`), by, 10), '}')}
}
