package router

import (
	"cmp"
	"context"
	"log/slog"
	"net"
	"net/http"
	"strconv"
	"time"

	"github.com/pangea-db/pangea/internal/httpserver"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/region/trust"
)

// Config configures a Router. Only Region is required.
type Config struct {
	Region          string               // the name of the region in which the router and its clients are located
	RegionAddress   string               // the host and port at which the router reaches that region; defaults to its address in the topology
	Policy          Policy               // how the nearest region is determined; defaults to StaticDistance
	Console         Console              // serves /console and the paths below it
	Trust           *trust.Trust         // the router's certificates and tokens, reloaded while it serves; defaults to none
	TopologyReloads *topology.ReloadFeed // the reload state of topology.yaml, for the status page; defaults to none
	Log             *slog.Logger         // defaults to slog.Default()

	CheckInterval      time.Duration // the time between health checks of a region; defaults to 250 ms
	CheckTimeoutMargin time.Duration // a health check times out after the region's round-trip time plus this margin; defaults to 1 s
	HoldDown           time.Duration // how long a region is avoided after it was stale, or its replication lag prevented a switch to it; defaults to 5 s
	Timeout            time.Duration // the time limit until a response begins, including retries; "Prefer: wait" and a large body extend it; defaults to 10 s
	HeaderTimeout      time.Duration // the time allowed for a client's request line and headers; defaults to 10 s
	BodyTimeout        time.Duration // ends an upload that averages less than 1 KiB/s for this long; defaults to 30 s
	WriteTimeout       time.Duration // ends a response that is read at less than 1 KiB/s for this long; defaults to 1 min
}

// Console is the web console. Run keeps its data up to date until ctx ends.
type Console interface {
	http.Handler
	Run(ctx context.Context) error
}

func (c Config) withDefaults() Config {
	c.Policy = cmp.Or(c.Policy, StaticDistance)
	c.Log = cmp.Or(c.Log, slog.Default())
	c.CheckInterval = cmp.Or(c.CheckInterval, 250*time.Millisecond)
	c.CheckTimeoutMargin = cmp.Or(c.CheckTimeoutMargin, time.Second)
	c.HoldDown = cmp.Or(c.HoldDown, 5*time.Second)
	c.Timeout = cmp.Or(c.Timeout, 10*time.Second)
	c.HeaderTimeout = cmp.Or(c.HeaderTimeout, 10*time.Second)
	c.BodyTimeout = cmp.Or(c.BodyTimeout, httpserver.BodyTimeout)
	c.WriteTimeout = cmp.Or(c.WriteTimeout, httpserver.WriteTimeout)
	return c
}

// bytesPerTimeout is the size of a body for which a region gets another Config.Timeout. It commits up to a thousand lines
// of a batch before it responds, and that work yields to other requests.
const bytesPerTimeout = 4 << 20

// timeoutForBody returns the time that a body of n bytes adds to Timeout.
func (c Config) timeoutForBody(n int) time.Duration {
	return c.Timeout / bytesPerTimeout * time.Duration(n)
}

// drainTimeout returns the time allowed for requests in progress at shutdown. It is the timeout of the largest batch,
// without the time for its upload or for "Prefer: wait".
func (c Config) drainTimeout() time.Duration { return c.Timeout + c.timeoutForBody(maxBatchBytes) }

func isHostAndPort(address string) bool {
	host, port, _ := net.SplitHostPort(address) // Both are empty after an error.
	number, err := strconv.ParseUint(port, 10, 16)
	return host != "" && err == nil && number > 0
}
