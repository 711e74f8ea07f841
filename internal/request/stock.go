package request

import (
	"net/http"
	"strconv"
)

// Level is how many pieces of a stock there are, as far as the region that answers knows.
type Level struct {
	Left   int64 `json:"left,omitempty"`   // in the world, with the frozen ones
	Here   int64 `json:"here,omitempty"`   // that the region can sell without asking another
	Frozen int64 `json:"frozen,omitempty"` // that no region sells until they are released
}

// The problems of a take. Both have a Level, and mean that nothing was written.
const (
	SoldOut    Reason = "sold-out"    // fewer pieces are left
	RightsAway Reason = "rights-away" // enough are left, but Problem.Region has them, or they are frozen
)

// FreezePath is where a region gives up its till.
const FreezePath = "/freeze"

// AddStock puts pieces on sale. Read("stock", key) reads how many are left.
func AddStock(key string, pieces int64) Request { return postBy(path("stock", key)+"/add", pieces) }

// TakeStock takes all of the pieces, or none.
func TakeStock(key string, pieces int64) Request { return postBy(path("stock", key)+"/take", pieces) }

// ReleaseStock puts so many of the frozen pieces on sale, and drops the others.
func ReleaseStock(key string, pieces int64) Request { return postBy(path("release", key), pieces) }

// Freeze has a region give up its till. Any other region refuses it.
func Freeze(region string) Request {
	return Request{Method: http.MethodPost, Path: FreezePath, Region: region}
}

func postBy(path string, by int64) Request {
	return Request{Method: http.MethodPost, Path: path, Body: append(strconv.AppendInt([]byte(`{"by":`), by, 10), '}')}
}
