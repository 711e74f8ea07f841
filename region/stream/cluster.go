package stream

import (
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/pangea-db/pangea/internal/dial"
	"github.com/pangea-db/pangea/region/trust"
)

// ErrNoQuorum means that most servers of the stream's cluster are missing. The stream
// continues when they are back.
var ErrNoQuorum = errors.New("most replicas of the stream are missing")

// ClusterConfig describes the NATS cluster that keeps a region's stream.
type ClusterConfig struct {
	Region      string
	World       string       // part of the names of the stream and its subjects, unless it is empty
	Instance    string       // this process, as in its reports
	URL         string       // nats://a:4222,nats://b:4222; these may name other servers
	Credentials string       // a file made by nsc, if the cluster requires one
	Replicas    int          // servers that store the stream
	StreamBytes int64        // as in Config
	Trust       *trust.Trust // defaults to none
	Logger      *slog.Logger
}

// Join starts to connect to a cluster and returns at once. It reconnects until it is closed.
func Join(cfg ClusterConfig) (*Server, error) {
	if err := validateBytes(cfg.StreamBytes); err != nil {
		return nil, fmt.Errorf("stream: %w", err)
	}
	s := &Server{
		names: names{cfg.World, cfg.Region}, closed: make(chan struct{}),
		streamBytes: cfg.StreamBytes, replicas: cfg.Replicas, logger: cfg.Logger,
		// A killed server never acknowledges. The next leader, elected after 4 to 9 s, is asked then.
		ackTimeout: 3 * time.Second,
	}
	s.claim = &claim{names: s.names, instance: cfg.Instance, logger: cfg.Logger}
	options := reconnecting(cfg.Region, cfg.Credentials, cfg.Trust, &dialer{Dialer: dial.Dialer{Timeout: 2 * time.Second}}, cfg.Logger)
	err := s.connect(cfg.URL, append(options, s.claim.follow()...)...)
	if err == nil {
		_, err = s.conn.Subscribe(s.names.reports(), s.claim.hear)
	}
	if err != nil {
		_ = s.Close()
		return nil, fmt.Errorf("connect to the NATS cluster of %s: %w", cfg.Region, err)
	}
	return s, nil
}

// follow notes when the cluster is reached, and logs when all of its servers are lost. NATS runs
// one handler at a time.
func (c *claim) follow() []nats.Option {
	failures := 0 // consecutive attempts, each at another server
	connected := func(conn *nats.Conn) {
		c.reach()
		if failures >= len(conn.Servers()) {
			c.logger.Info("NATS cluster is reachable again", "server", conn.ConnectedUrlRedacted())
		}
		failures = 0
	}
	failed := func(conn *nats.Conn, err error) {
		if failures++; failures == len(conn.Servers()) {
			c.logger.Warn("NATS cluster is unreachable", "servers", failures, "err", err)
		}
	}
	return []nats.Option{nats.ConnectHandler(connected), nats.ReconnectHandler(connected), nats.ReconnectErrHandler(failed)}
}

// reconnecting returns the options of a connection that never gives up. It buffers nothing while
// it is down: an old entry, acknowledgement or pull must not be sent late.
func reconnecting(name, credentials string, t *trust.Trust, d *dialer, log *slog.Logger) []nats.Option {
	options := []nats.Option{
		nats.Name(name),
		nats.SetCustomDialer(d),
		(&clusterDialer{dialer: d, trust: t}).install,
		nats.SkipHostLookup(), // the dialer does that
		nats.Timeout(d.Timeout),
		nats.PingInterval(2 * time.Second),
		nats.MaxPingsOutstanding(3),
		nats.ReconnectWait(250 * time.Millisecond),
		nats.MaxReconnects(-1),
		nats.IgnoreAuthErrorAbort(), // credentials may be refused for a while
		nats.RetryOnFailedConnect(true),
		nats.ReconnectBufSize(-1),
		nats.ErrorHandler(func(_ *nats.Conn, _ *nats.Subscription, err error) { log.Debug("NATS connection", "err", err) }),
	}
	if credentials != "" {
		options = append(options, nats.UserCredentials(credentials))
	}
	return options
}
