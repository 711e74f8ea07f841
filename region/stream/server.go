package stream

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"os"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// Server is the NATS server or cluster that stores a region's own stream. Serve starts an embedded server, and
// ConnectCluster uses an external cluster.
type Server struct {
	names                natsNames
	conn                 *nats.Conn
	closed               chan struct{} // closed after the last callback of conn has run
	js                   jetstream.JetStream
	maxStreamBytes       int64
	replicas             int
	ackTimeout           time.Duration
	logger               *slog.Logger
	lastLimitUpdateError string // last logged error from changing the stream's limits

	nameClaim *streamNameClaim // this process's exclusive right to the region's stream and subject names; nil for an embedded server

	// The remaining fields are set only for an embedded server.

	embeddedServer *server.Server
	auth           *authenticator // nil without TLS
	dirLockFile    *os.File
	dir            string // the server's data directory
	dirID          string
	streamDir      string // directory of the stream's files
}

// Log returns an accessor for the stream of the given log. It does not create the stream.
func (s *Server) Log(origin crdt.Origin) *Log { return &Log{origin: origin, server: s} }

// connect opens the connection to url.
func (s *Server) connect(url string, options ...nats.Option) (err error) {
	if s.conn, err = nats.Connect(url, append(options, nats.ClosedHandler(func(*nats.Conn) { close(s.closed) }))...); err != nil {
		return err
	}
	s.js, err = jetstream.New(s.conn, jetstream.WithPublishAsyncMaxPending(256), jetstream.WithPublishAsyncTimeout(s.ackTimeout))
	return err
}

// logLimitUpdateRefused logs, once per distinct error, that NATS has refused to change the stream's limits. The stream keeps
// its old limits.
func (s *Server) logLimitUpdateRefused(refusal error) {
	if text := refusal.Error(); text != s.lastLimitUpdateError {
		s.logger.Warn("NATS refuses the limits of topology.yaml for the stream, which keeps its own",
			"stream", s.names.streamName(), "bytes", s.maxStreamBytes, "replicas", s.replicas, "err", refusal)
		s.lastLimitUpdateError = text
	}
}

// PublishReport sends the status report r to every connected peer. Because it is called every second, it also serves to
// disconnect peers whose certificates are no longer trusted.
func (s *Server) PublishReport(r region.Report) error {
	if s.auth != nil {
		s.auth.disconnectUntrusted(s.embeddedServer)
	}
	since, err := s.nameClaim.acquire()
	if err != nil {
		return err
	}
	payload, err := encodeReport(r, since)
	if err != nil {
		return fmt.Errorf("encode report: %w", err)
	}
	if err := s.conn.Publish(s.names.statusReportSubject(), payload); err != nil {
		return fmt.Errorf("publish report: %w", err)
	}
	return nil
}

// Dir is the directory of an embedded server, "" for a cluster.
func (s *Server) Dir() string { return s.dir }

// ID identifies where the stream is stored. All processes that use one directory, or one name in a cluster, have the same ID.
func (s *Server) ID() string { return cmp.Or(s.dirID, s.names.streamName()) }

// Size returns the size of the stream in bytes, or 0 if the server does not respond.
func (s *Server) Size() int64 {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	info, err := s.Log(crdt.Origin{}).lookUpStream(ctx)
	if err != nil {
		return 0
	}
	return int64(info.CachedInfo().State.Bytes) //nolint:gosec // the size is at most the stream's limit, an int64
}

// Close closes the connection, stops the embedded server, and waits for both. The stream's data is preserved.
func (s *Server) Close() error {
	if s.conn != nil {
		s.conn.Close()
		<-s.closed
	}
	if s.embeddedServer != nil {
		s.embeddedServer.Shutdown()
		s.embeddedServer.WaitForShutdown()
	}
	if s.dirLockFile != nil {
		return s.dirLockFile.Close()
	}
	return nil
}
