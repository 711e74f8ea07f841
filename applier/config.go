package applier

import (
	"cmp"
	"log/slog"
	"time"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/watchdog"
)

// Size limits of a batch. The last entry of a batch may exceed them.
const (
	maxBatchEvents = 3000
	maxBatchBytes  = 4 << 20
)

// Config describes an Applier.
type Config struct {
	Peer            string                              // the region whose log is read
	Address         func(region string) string          // returns the address of another region's HTTP interface
	ReportedLogHead func(region string) region.Position // returns the last log position that a region has reported, or zero

	MaxBatchEvents     int           // a batch of log entries is full once it has this many events. Defaults to 3,000
	RetryMin           time.Duration // initial backoff before reconnecting to the stream. Defaults to 100 ms
	RetryMax           time.Duration // maximum backoff. Defaults to 5 s
	BadEntryRetryDelay time.Duration // retry delay after a corrupt, forked or too new log entry. Defaults to 30 s
	Dial               Dial          // opens connections for GET /log. Defaults to a TCP dialer
	Logger             *slog.Logger
	Watchdog           *watchdog.Watchdog // may be nil
}

func (c Config) withDefaults() Config {
	c.MaxBatchEvents = cmp.Or(c.MaxBatchEvents, maxBatchEvents)
	c.RetryMin = cmp.Or(c.RetryMin, 100*time.Millisecond)
	c.RetryMax = cmp.Or(c.RetryMax, 5*time.Second)
	c.BadEntryRetryDelay = cmp.Or(c.BadEntryRetryDelay, 30*time.Second)
	return c
}

// RelayConfig describes a Relay.
type RelayConfig struct {
	Address            func(region string) string // returns the address of another region's HTTP interface
	Peers              []string                   // regions whose metric series are created at startup
	UnreachableAfter   time.Duration              // how long a region must be unreachable before its log is read from other regions; 0 means never
	PollInterval       time.Duration              // time between checks for log entries that must be fetched. Defaults to 500 ms
	BadEntryRetryDelay time.Duration              // retry delay after a corrupt, forked or too new log entry. Defaults to 30 s
	Dial               Dial                       // opens connections for GET /log. Defaults to a TCP dialer
	Logger             *slog.Logger
	Watchdog           *watchdog.Watchdog // may be nil
}

func (c RelayConfig) withDefaults() RelayConfig {
	c.PollInterval = cmp.Or(c.PollInterval, 500*time.Millisecond)
	c.BadEntryRetryDelay = cmp.Or(c.BadEntryRetryDelay, 30*time.Second)
	return c
}
