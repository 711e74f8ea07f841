package shipper

import (
	"cmp"
	"log/slog"
	"time"
)

// Config describes a Shipper.
type Config struct {
	RenewEvery time.Duration // minimum time between rebuilds of a healthy stream, such as those that remove erased data
	CheckEvery time.Duration // time between two checks of the stream. Defaults to 5 s
	RetryMin   time.Duration // initial backoff after an error. Defaults to 100 ms
	RetryMax   time.Duration // maximum backoff. Defaults to 5 s
	Logger     *slog.Logger
}

// batchBytes is how many bytes the shipper publishes before it waits for JetStream's acknowledgements.
const batchBytes = 8 << 20

func (c Config) withDefaults() Config {
	c.CheckEvery = cmp.Or(c.CheckEvery, 5*time.Second)
	c.RetryMin = cmp.Or(c.RetryMin, 100*time.Millisecond)
	c.RetryMax = cmp.Or(c.RetryMax, 5*time.Second)
	return c
}
