package command

import (
	"fmt"
	"strings"

	"github.com/dustin/go-humanize"

	"github.com/pangea-db/pangea/node"
	"github.com/pangea-db/pangea/region/store"
)

const (
	maxConnections               = 1000
	minCacheBytes, maxCacheBytes = 1_000_000, 1 << 40
)

// setLimits checks the flags -postgres-connections and -cache-size, and stores them in cfg.
func setLimits(cfg *node.Config, connections int, cacheSize string) error {
	if connections < store.MinConnections || connections > maxConnections {
		return fmt.Errorf("-postgres-connections is %d: give a number from %d to %d", connections, store.MinConnections, maxConnections)
	}
	if cfg.MaxConnections = connections; cacheSize == "" {
		return nil
	}
	bytes, err := humanize.ParseBytes(strings.TrimSpace(cacheSize))
	hasComma := strings.Contains(cacheSize, ",") // ParseBytes reads 1,5GB as 15GB.
	if err != nil || hasComma || bytes < minCacheBytes || bytes > maxCacheBytes {
		return fmt.Errorf("-cache-size is %q: give a size from 1MB to 1TiB with its unit, such as 256MiB or 1.5GB", cacheSize)
	}
	cfg.CacheBytes = int(bytes)
	return nil
}
