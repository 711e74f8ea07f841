package request

import (
	"net/http"
	"strconv"
)

// Level holds the unit counts of a stock (an inventory counter), as known to the responding region.
type Level struct {
	Left   int64 `json:"left,omitempty"`   // unsold units in all regions, including frozen units
	Here   int64 `json:"here,omitempty"`   // units that the responding region can sell without contacting another
	Frozen int64 `json:"frozen,omitempty"` // units that no region sells until an operator releases them
}

// Reasons for refusing a purchase of stock. In both cases nothing was written, and the error response includes the
// current unit counts.
const (
	SoldOut           Reason = "sold-out"    // fewer units are left than were requested
	EscrowUnavailable Reason = "rights-away" // enough units are left, but another region holds them or they are withheld from sale
)

// FreezeStockPath is the route that freezes a region's share of all stock. Frozen units are not sold until an operator
// releases them.
const FreezeStockPath = "/freeze"

// AddStock returns a request that puts units on sale.
func AddStock(key string, units int64) Request {
	return newPostWithAmount(recordPath("stock", key)+"/add", units)
}

// TakeStock returns a request that removes the given number of units from a stock, as for a sale: all of them or none.
func TakeStock(key string, units int64) Request {
	return newPostWithAmount(recordPath("stock", key)+"/take", units)
}

// ReleaseFrozenStock returns a request that puts the given number of frozen (withheld) units back on sale. The stock's
// remaining frozen units are written off.
func ReleaseFrozenStock(key string, units int64) Request {
	return newPostWithAmount(recordPath("release", key), units)
}

// FreezeStock returns a request that withholds the given region's share of all stock from sale. Any other region
// refuses the request.
func FreezeStock(region string) Request {
	return Request{Method: http.MethodPost, Path: FreezeStockPath, Region: region}
}

func newPostWithAmount(path string, by int64) Request {
	return Request{Method: http.MethodPost, Path: path, Body: append(strconv.AppendInt([]byte(`{"by":`), by, 10), '}')}
}
