package node

import (
	"errors"
	"io/fs"
	"log/slog"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

const skewReloadInterval = 200 * time.Millisecond // minimum time between two reads of the skew file

// skewedClock is the machine's clock plus a skew, for experiments. The skew is kept in a file, so that it can change at run
// time, survives a restart, and cannot be set by API clients.
type skewedClock struct {
	systemNow   func() time.Time
	defaultSkew time.Duration // skew that applies while the file is missing or empty
	skewFile    string
	log         *slog.Logger

	skew        atomic.Int64
	reloadMu    sync.Mutex // held during a reload; guards the fields below
	fileContent string     // content of the file at the last reload
	lastReload  time.Time
}

func newClock(cfg Config) *skewedClock {
	c := &skewedClock{systemNow: cfg.Machine.Now, defaultSkew: cfg.ClockSkew, skewFile: cfg.ClockSkewFile, log: cfg.Logger}
	c.skew.Store(int64(c.defaultSkew))
	c.reloadMu.Lock()
	c.reloadSkew()
	return c
}

func (c *skewedClock) now() time.Time { return c.systemNow().Add(c.currentSkew()) }

func (c *skewedClock) currentSkew() time.Duration {
	if c.skewFile != "" && c.reloadMu.TryLock() {
		if time.Since(c.lastReload) > skewReloadInterval {
			go c.reloadSkew() // read the file in the background, because callers may hold a lock
		} else {
			c.reloadMu.Unlock()
		}
	}
	return time.Duration(c.skew.Load())
}

// reloadSkew sets the skew from the file. The caller must hold reloadMu, which reloadSkew unlocks. An unreadable or
// invalid file changes nothing.
func (c *skewedClock) reloadSkew() {
	defer c.reloadMu.Unlock()
	c.lastReload = time.Now()
	content, err := os.ReadFile(c.skewFile)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return
	}
	text := strings.TrimSpace(string(content))
	if text == c.fileContent {
		return
	}
	c.fileContent = text
	skew := c.defaultSkew
	if text != "" {
		if skew, err = time.ParseDuration(text); err != nil {
			c.log.Warn("invalid clock-skew file", "file", c.skewFile, "err", err)
			return
		}
	}
	c.skew.Store(int64(skew))
	c.log.Info("clock skew changed", "skew", skew)
}
