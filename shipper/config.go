package shipper

import (
	"cmp"
	"log/slog"
	"time"

	"github.com/pangea-db/pangea/region/watchdog"
)

// Config describes a Shipper.
type Config struct {
	PublishInterval     time.Duration // minimum time between two publishes of entries that may be delayed. Defaults to 9 ms
	MinRebuildInterval  time.Duration // minimum time between rebuilds of a healthy stream, such as those that remove erased data
	StreamCheckInterval time.Duration // time between two checks of the stream. Defaults to 5 s
	RetryMin            time.Duration // initial backoff after an error. Defaults to 100 ms
	RetryMax            time.Duration // maximum backoff. Defaults to 5 s
	Logger              *slog.Logger
	Watchdog            *watchdog.Watchdog // may be nil
}

// LoopName is the shipper's name in the watchdog.
const LoopName = "shipper"

// maxBatchBytes is how many bytes the shipper publishes before it waits for JetStream's acknowledgements.
const maxBatchBytes = 8 << 20

func (c Config) withDefaults() Config {
	c.StreamCheckInterval = cmp.Or(c.StreamCheckInterval, 5*time.Second)
	c.PublishInterval = cmp.Or(c.PublishInterval, 9*time.Millisecond) // A timer may fire 1 ms late, and the delay must stay within 10 ms.
	c.RetryMin = cmp.Or(c.RetryMin, 100*time.Millisecond)
	c.RetryMax = cmp.Or(c.RetryMax, 5*time.Second)
	return c
}
