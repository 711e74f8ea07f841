package command

import (
	"fmt"
	"strings"
	"testing"

	"github.com/pangea-db/pangea/node"
	"github.com/pangea-db/pangea/region/store"
)

func TestSetLimits_ReadsSizesAsPeopleTypeThem(t *testing.T) {
	for size, want := range map[string]int{
		"256MiB":    256 << 20,
		"256Mi":     256 << 20,
		"256mib":    256 << 20,
		" 256MiB\n": 256 << 20,
		"268435456": 256 << 20,
		"1 GB":      1e9,
		"2G":        2e9,
		"512m":      512e6,
		"1.5GiB":    1536 << 20,
		"1MB":       minCacheBytes,
		"1TiB":      maxCacheBytes,
		"":          0, // The store then uses its default.
	} {
		var cfg node.Config
		if err := setLimits(&cfg, store.DefaultConnections, size); err != nil || cfg.CacheBytes != want {
			t.Errorf("%q: got %d bytes and error %v, want %d", size, cfg.CacheBytes, err, want)
		}
	}
}

func TestSetLimits_RefusesBadSizes(t *testing.T) {
	for reason, sizes := range map[string][]string{
		"too small":       {"0", "256", "999kB", "-1GB"},
		"too large":       {"1025GiB", "9EiB", "99999999999999999999GB"},
		"not a number":    {" ", "MiB", "off", "1.2.3GB"},
		"unknown unit":    {"25%", "256 megs", "1GB 512MB"},
		"ambiguous comma": {"1,5GB", "0,5 GiB", "1,024MB"},
	} {
		for _, size := range sizes {
			err := setLimits(&node.Config{}, store.DefaultConnections, size)
			if want := fmt.Sprintf("-cache-size is %q", size); err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("%s: got error %v, want one with %s", reason, err, want)
			}
		}
	}
}

func TestSetLimits_BoundsConnections(t *testing.T) {
	for _, n := range []int{store.MinConnections, store.DefaultConnections, maxConnections} {
		var cfg node.Config
		if err := setLimits(&cfg, n, ""); err != nil || cfg.MaxConnections != n {
			t.Errorf("%d: got %d connections and error %v", n, cfg.MaxConnections, err)
		}
	}
	for _, n := range []int{-1, 0, store.MinConnections - 1, maxConnections + 1} {
		if err := setLimits(&node.Config{}, n, ""); err == nil || !strings.Contains(err.Error(), "-postgres-connections") {
			t.Errorf("%d: got error %v, want one that names the flag", n, err)
		}
	}
}
