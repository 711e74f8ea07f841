package stream

import (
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

// Server keeps a region's own stream. Serve embeds one, Join connects to a cluster.
type Server struct {
	names       names
	conn        *nats.Conn
	closed      chan struct{} // after the last callback of conn
	js          jetstream.JetStream
	streamBytes int64
	replicas    int
	ackTimeout  time.Duration
	logger      *slog.Logger
	refusal     string // of the last change of the stream's limits, as logged

	claim *claim // on the names; only in a cluster

	// Only if embedded.

	embedded  *server.Server
	door      *door // nil without TLS
	lock      *os.File
	dir       string // everything the server stores
	streamDir string // the stream's files
}

// Log returns the stream for the log of origin. It may not exist yet: see Tail.
func (s *Server) Log(origin crdt.Origin) *Log { return &Log{origin: origin, server: s} }

// connect opens the connection to url.
func (s *Server) connect(url string, options ...nats.Option) (err error) {
	if s.conn, err = nats.Connect(url, append(options, nats.ClosedHandler(func(*nats.Conn) { close(s.closed) }))...); err != nil {
		return err
	}
	s.js, err = jetstream.New(s.conn, jetstream.WithPublishAsyncMaxPending(256), jetstream.WithPublishAsyncTimeout(s.ackTimeout))
	return err
}

// keepLimits logs that NATS has refused to change the limits of a stream, which goes on as it was.
func (s *Server) keepLimits(refusal error) {
	if text := refusal.Error(); text != s.refusal {
		s.logger.Warn("NATS refuses the limits of topology.yaml for the stream, which keeps its own",
			"stream", s.names.stream(), "bytes", s.streamBytes, "replicas", s.replicas, "err", refusal)
		s.refusal = text
	}
}

// PublishReport sends r to every connected peer. As that happens each second, it also disconnects those that are no longer trusted.
func (s *Server) PublishReport(r region.Report) error {
	if s.door != nil {
		s.door.expel(s.embedded)
	}
	since, err := s.claim.use()
	if err != nil {
		return err
	}
	payload, err := encodeReport(r, since)
	if err != nil {
		return fmt.Errorf("encode report: %w", err)
	}
	if err := s.conn.Publish(s.names.reports(), payload); err != nil {
		return fmt.Errorf("publish report: %w", err)
	}
	return nil
}

// Dir is the directory of an embedded server, "" for a cluster.
func (s *Server) Dir() string { return s.dir }

// Size is the size of the stream in bytes, 0 if the server does not answer.
func (s *Server) Size() int64 {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	info, err := s.Log(crdt.Origin{}).stream(ctx)
	if err != nil {
		return 0
	}
	return int64(info.CachedInfo().State.Bytes) //nolint:gosec // below the stream's limit
}

// Close ends the connection and the embedded server, and waits for both. The stream stays.
func (s *Server) Close() error {
	if s.conn != nil {
		s.conn.Close()
		<-s.closed
	}
	if s.embedded != nil {
		s.embedded.Shutdown()
		s.embedded.WaitForShutdown()
	}
	if s.lock != nil {
		return s.lock.Close()
	}
	return nil
}
