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

const skewEvery = 200 * time.Millisecond // minimum time between two reads of the skew file

// clock is the machine's clock plus a skew, for experiments. The skew is kept in a file, so that it can change at run
// time, survives a restart, and cannot be set by API clients.
type clock struct {
	real  func() time.Time
	usual time.Duration // skew that applies while the file is missing or empty
	file  string
	log   *slog.Logger

	skew    atomic.Int64
	reading sync.Mutex // held during a reload; guards the fields below
	text    string     // content of the file at the last reload
	read    time.Time
}

func newClock(cfg Config) *clock {
	c := &clock{real: cfg.Machine.Now, usual: cfg.ClockSkew, file: cfg.ClockSkewFile, log: cfg.Logger}
	c.skew.Store(int64(c.usual))
	c.reading.Lock()
	c.follow()
	return c
}

func (c *clock) now() time.Time { return c.real().Add(c.skewed()) }

func (c *clock) skewed() time.Duration {
	if c.file != "" && c.reading.TryLock() {
		if time.Since(c.read) > skewEvery {
			go c.follow() // read the file in the background, because callers may hold a lock
		} else {
			c.reading.Unlock()
		}
	}
	return time.Duration(c.skew.Load())
}

// reloadSkew sets the skew from the file. The caller must hold reloadMu, which reloadSkew unlocks. An unreadable or
// invalid file changes nothing.
func (c *clock) follow() {
	defer c.reading.Unlock()
	c.read = time.Now()
	content, err := os.ReadFile(c.file)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return
	}
	text := strings.TrimSpace(string(content))
	if text == c.text {
		return
	}
	c.text = text
	skew := c.usual
	if text != "" {
		if skew, err = time.ParseDuration(text); err != nil {
			c.log.Warn("invalid clock-skew file", "file", c.file, "err", err)
			return
		}
	}
	c.skew.Store(int64(skew))
	c.log.Info("clock skew changed", "skew", skew)
}
