package shipper

import (
	"cmp"
	"log/slog"
	"time"
)

// Config describes a Shipper.
type Config struct {
	RenewEvery time.Duration // after a rebuild, before a stream without a flaw is replaced, as for an erasure
	CheckEvery time.Duration // between two checks of the stream. Defaults to 5 s
	RetryMin   time.Duration // first pause after an error; it doubles. Defaults to 100 ms
	RetryMax   time.Duration // longest pause. Defaults to 5 s
	Logger     *slog.Logger
}

// batchBytes is how much is published before its acknowledgement is awaited.
const batchBytes = 8 << 20

func (c Config) withDefaults() Config {
	c.CheckEvery = cmp.Or(c.CheckEvery, 5*time.Second)
	c.RetryMin = cmp.Or(c.RetryMin, 100*time.Millisecond)
	c.RetryMax = cmp.Or(c.RetryMax, 5*time.Second)
	return c
}
