package store

import (
	"sync"
	"sync/atomic"
	"time"
)

const (
	// maxKeysPerWorker bounds the result of queryCost.keysPerWorker.
	maxKeysPerWorker = 64
	// queryCostSamples is the number of samples over which queryCost averages.
	queryCostSamples = 16
)

// queryCost decides how many queries for cold data should run at once. Concurrent queries overlap their waits for the
// disk, but each has an overhead: the round trip, and the waits for a connection and for processors. On a busy machine
// the overhead exceeds the reads, and further queries only add to it. Queries then become fewer and larger.
type queryCost struct {
	mu                     sync.Mutex
	overhead, server, keys float64 // moving averages of the samples; the times are in seconds

	extraKeys atomic.Int64 // keysPerWorker() - 1
}

// observe adds a query for the given number of keys that took total, of which the server spent inServer on it.
func (c *queryCost) observe(keys int, total, inServer time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	inServer = max(min(inServer, total), time.Microsecond) // The server's clock may have been set meanwhile.
	// One stall, as for a new connection, must not serialize the reads of a slow disk.
	overhead := min((total - inServer).Seconds(), time.Millisecond.Seconds()+4*c.overhead)
	c.overhead += (overhead - c.overhead) / queryCostSamples
	c.server += (inServer.Seconds() - c.server) / queryCostSamples
	c.keys += (float64(keys) - c.keys) / queryCostSamples
	c.extraKeys.Store(int64(min(max(c.overhead/c.server*c.keys, 1), maxKeysPerWorker)) - 1)
}

// keysPerWorker returns the number of waiting keys that justify another concurrent query. The server takes as long to
// read them as the overhead of a query lasts.
func (c *queryCost) keysPerWorker() int { return int(c.extraKeys.Load()) + 1 }
