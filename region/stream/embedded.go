package stream

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"path/filepath"
	"strconv"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/trust"
)

// Config describes an embedded server.
type Config struct {
	Region         string
	ListenAddress  string       // host:port for NATS; port 0 picks a free one
	MonitorAddress string       // host:port for the NATS monitoring endpoint; "" disables it
	StoreDir       string       // JetStream's data directory, which only one process at a time may use
	StreamBytes    int64        // size limit of the stream; the oldest entries are deleted first
	Trust          *trust.Trust // TLS configuration; may be nil
	Logger         *slog.Logger
}

const (
	// startTimeout is the time in which the server must begin to listen. After a crash it first reads the whole stream,
	// which may have gigabytes.
	startTimeout     = 10 * time.Minute
	startLogInterval = 10 * time.Second
)

// Serve starts an embedded server and returns once it accepts connections. If ctx is cancelled before that, Serve
// returns at once, and the server stops when it has read its stream, which NATS cannot interrupt.
func Serve(ctx context.Context, cfg Config) (*Server, error) {
	opts, err := cfg.options()
	if err != nil {
		return nil, fmt.Errorf("stream: %w", err)
	}
	s := &Server{
		names: natsNames{region: cfg.Region}, closed: make(chan struct{}), dir: cfg.StoreDir,
		maxStreamBytes: cfg.StreamBytes, replicas: 1, ackTimeout: 10 * time.Second, logger: cfg.Logger,
	}
	s.streamDir = filepath.Join(s.dir, server.JetStreamStoreDir, "$G", "streams", s.names.streamName())
	if s.dirLockFile, err = lockDir(cfg.StoreDir); err != nil {
		return nil, err
	}
	s.dirID = directoryID(s.dir)
	started := make(chan error, 1)
	go func() { started <- s.start(opts, newLogger(cfg.Logger)) }()
	select {
	case err = <-started:
		if err == nil {
			return s, nil
		}
		_ = s.Close()
	case <-ctx.Done():
		err = ctx.Err()
		go func() {
			<-started
			_ = s.Close()
		}()
	}
	return nil, fmt.Errorf("start NATS for %s on %s: %w", cfg.Region, cfg.ListenAddress, err)
}

func (s *Server) start(opts *server.Options, log *logger) (err error) {
	if s.embeddedServer, err = server.NewServer(opts); err != nil {
		return err
	}
	s.auth, _ = opts.CustomClientAuthentication.(*authenticator)
	s.embeddedServer.SetLoggerV2(log, false, false, false)
	go s.embeddedServer.Start()
	if err := s.waitReady(log.fatalErrors); err != nil {
		return err
	}
	return s.connect("", nats.InProcessServer(s.embeddedServer), nats.Name(s.names.region),
		nats.MaxReconnects(-1), nats.ReconnectWait(100*time.Millisecond), nats.ReconnectBufSize(-1)) // reconnect, because the server disconnects even an in-process client that is slow
}

// waitReady waits until the embedded server accepts connections, reports a fatal error, or exceeds startTimeout.
func (s *Server) waitReady(fatal <-chan error) error {
	const poll = 30 * time.Millisecond // With a shorter timeout than this, ReadyForConnections would busy-wait.
	tick := time.Tick(startLogInterval)
	for deadline := time.Now().Add(startTimeout); time.Now().Before(deadline); {
		up := s.embeddedServer.ReadyForConnections(poll)
		select {
		case err := <-fatal:
			return err
		case <-tick:
			s.logger.Info("NATS is still recovering the stream", "dir", s.dir)
		default:
		}
		if up {
			return nil
		}
	}
	return fmt.Errorf("not ready after %v", startTimeout)
}

// Address is the embedded server's host:port.
func (s *Server) Address() string { return s.embeddedServer.Addr().String() }

// options returns the options of the embedded server. It sets explicit limits, because by default each region's server
// could use three quarters of the machine's memory and all of its disk.
func (c Config) options() (*server.Options, error) {
	if c.Region == "" || c.StoreDir == "" { // without a directory JetStream uses the system's temporary one
		return nil, errors.New("no region or store directory")
	}
	host, port, err := splitAddress(c.ListenAddress)
	if err != nil {
		return nil, fmt.Errorf("listen address: %w", err)
	}
	opts := &server.Options{
		ServerName:             c.Region,
		Host:                   host,
		Port:                   port,
		NoSigs:                 true,
		JetStream:              true,
		StoreDir:               c.StoreDir,
		JetStreamMaxMemory:     16 << 20,
		JetStreamMaxStore:      2 * c.StreamBytes,
		SyncInterval:           time.Minute, // Frequent syncs would slow Postgres on the same disk. After a power loss, the stream is refilled from Postgres.
		MaxPayload:             2 * region.MaxEntryBytes,
		MaxPending:             64 << 20,
		WriteDeadline:          10 * time.Second,
		PingInterval:           5 * time.Second,
		MaxPingsOut:            3,
		DisableJetStreamBanner: true,
	}
	if c.MonitorAddress != "" {
		if opts.HTTPHost, opts.HTTPPort, err = splitAddress(c.MonitorAddress); err != nil {
			return nil, fmt.Errorf("monitor address: %w", err)
		}
	}
	if c.Trust.TLSEnabled() {
		configureTLS(opts, natsNames{region: c.Region}, c.Trust)
	}
	return opts, validateStreamSizeLimit(c.StreamBytes)
}

func validateStreamSizeLimit(streamBytes int64) error {
	if streamBytes < 4*region.MaxEntryBytes {
		return fmt.Errorf("StreamBytes is %d, want at least %d", streamBytes, 4*region.MaxEntryBytes)
	}
	return nil
}

// splitAddress parses host:port, and converts port 0 to server.RANDOM_PORT.
func splitAddress(address string) (host string, port int, err error) {
	host, text, err := net.SplitHostPort(address)
	if err != nil {
		return "", 0, err
	}
	if port, err = strconv.Atoi(text); err != nil {
		return "", 0, fmt.Errorf("%s: the port is not a number", address)
	}
	if port == 0 {
		port = server.RANDOM_PORT
	}
	return host, port, nil
}
