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

// ErrNoQuorum means that the stream has no leader, or that most of its replicas are unavailable. It resumes by itself.
var ErrNoQuorum = errors.New("the stream has no quorum")

// ClusterConfig describes the NATS cluster that keeps a region's stream.
type ClusterConfig struct {
	Region          string
	Namespace       string       // optional namespace for the names of the stream and its subjects
	InstanceID      string       // unique ID of this process, as sent in its status reports
	URL             string       // initial servers, such as nats://a:4222,nats://b:4222; further servers are discovered
	CredentialsFile string       // path of a NATS credentials file, if the cluster requires one
	Replicas        int          // number of servers that store the stream
	StreamBytes     int64        // size limit of the stream; the oldest entries are deleted first
	Trust           *trust.Trust // TLS configuration; may be nil
	Logger          *slog.Logger
}

// ConnectCluster returns a Server backed by an external NATS cluster. It connects in the background, and reconnects
// until it is closed.
func ConnectCluster(cfg ClusterConfig) (*Server, error) {
	if err := validateStreamSizeLimit(cfg.StreamBytes); err != nil {
		return nil, fmt.Errorf("stream: %w", err)
	}
	s := &Server{
		names: natsNames{cfg.Namespace, cfg.Region}, closed: make(chan struct{}),
		maxStreamBytes: cfg.StreamBytes, replicas: cfg.Replicas, logger: cfg.Logger,
		// Keep the timeout short, so that a publish to a crashed server is soon retried at the new stream leader.
		ackTimeout: 3 * time.Second,
	}
	s.nameClaim = &streamNameClaim{names: s.names, instanceID: cfg.InstanceID, logger: cfg.Logger}
	options := reconnectOptions(cfg.Region, cfg.CredentialsFile, cfg.Trust, &dialer{Dialer: dial.Dialer{Timeout: 2 * time.Second}}, cfg.Logger)
	err := s.connect(cfg.URL, append(options, s.nameClaim.connectionHandlers()...)...)
	if err == nil {
		_, err = s.conn.Subscribe(s.names.statusReportSubject(), s.nameClaim.observeReport)
	}
	if err != nil {
		_ = s.Close()
		return nil, fmt.Errorf("connect to the NATS cluster of %s: %w", cfg.Region, err)
	}
	return s, nil
}

// connectionHandlers returns options that record when the cluster is reached, and log when all of its servers are
// unreachable. They need no lock, because NATS runs one handler at a time.
func (c *streamNameClaim) connectionHandlers() []nats.Option {
	failures := 0 // consecutive failed connection attempts, each to a different server
	connected := func(conn *nats.Conn) {
		c.markConnected()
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

// reconnectOptions returns the options for a connection that reconnects indefinitely. The connection buffers nothing
// while it is down, because a stale entry, acknowledgement or pull request must not be sent later.
func reconnectOptions(name, credentials string, t *trust.Trust, d *dialer, log *slog.Logger) []nats.Option {
	options := []nats.Option{
		nats.Name(name),
		nats.SetCustomDialer(d),
		(&clusterDialer{dialer: d, trust: t}).applyToOptions,
		nats.SkipHostLookup(), // the custom dialer resolves host names
		nats.Timeout(d.Timeout),
		nats.PingInterval(2 * time.Second),
		nats.MaxPingsOutstanding(3),
		nats.ReconnectWait(250 * time.Millisecond),
		nats.MaxReconnects(-1),
		nats.IgnoreAuthErrorAbort(), // keep reconnecting after an authentication error, which may be temporary
		nats.RetryOnFailedConnect(true),
		nats.ReconnectBufSize(-1),
		nats.ErrorHandler(func(_ *nats.Conn, _ *nats.Subscription, err error) { log.Debug("NATS connection", "err", err) }),
	}
	if credentials != "" {
		options = append(options, nats.UserCredentials(credentials))
	}
	return options
}
