package bootstrap

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"net"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/pangea-db/pangea/internal/dial"
)

// Config describes a Seeder. Region and Address must be set.
type Config struct {
	// Region is the one that may need a snapshot.
	Region string
	// Address is where a region's HTTP interface is reached from here.
	Address func(region string) string
	// Every is how often the tracker is asked for a need. Defaults to 200ms.
	Every time.Duration
	// AnswerTimeout is how long a donor may take to begin. Defaults to 10s.
	AnswerTimeout time.Duration
	// IdleTimeout is how long a donor that has begun may send nothing. Defaults to 30s.
	IdleTimeout time.Duration
	// ProgressEvery is the time between two log lines about a join. Defaults to 10s.
	ProgressEvery time.Duration
	// RetryMin and RetryMax bound the pause after all donors have failed; it doubles. Default to
	// 200ms and 5s.
	RetryMin, RetryMax time.Duration
	// Dial connects to donors. Defaults to that of package net.
	Dial func(ctx context.Context, network, address string) (net.Conn, error)
	// Registerer takes the metrics. Defaults to none.
	Registerer prometheus.Registerer
	// Logger defaults to slog.Default().
	Logger *slog.Logger
}

func (c Config) withDefaults() Config {
	c.Every = cmp.Or(c.Every, 200*time.Millisecond)
	c.AnswerTimeout = cmp.Or(c.AnswerTimeout, 10*time.Second)
	c.IdleTimeout = cmp.Or(c.IdleTimeout, 30*time.Second)
	c.ProgressEvery = cmp.Or(c.ProgressEvery, 10*time.Second)
	c.RetryMin = cmp.Or(c.RetryMin, 200*time.Millisecond)
	c.RetryMax = cmp.Or(c.RetryMax, 5*time.Second)
	if c.Dial == nil {
		c.Dial = (&dial.Dialer{Timeout: 5 * time.Second}).DialContext
	}
	c.Logger = cmp.Or(c.Logger, slog.Default())
	return c
}

func (c Config) validate() error {
	if c.Region == "" || c.Address == nil {
		return errors.New("seed: Region and Address must be set")
	}
	if c.RetryMin > c.RetryMax {
		return errors.New("seed: RetryMin is longer than RetryMax")
	}
	return nil
}
