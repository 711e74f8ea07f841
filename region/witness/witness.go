package witness

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"path/filepath"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/stream"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/region/trust"
)

// Config describes a witness.
type Config struct {
	Topology *topology.Topology   // the parsed topology.yaml, which must have a witness section
	Reloads  *topology.ReloadFeed // delivers reloaded versions of topology.yaml. Defaults to no reloads
	Dir      string               // directory in which the vote is stored
	Logger   *slog.Logger         // defaults to discarding the log
}

// Witness is a Voter with its vote file, NATS server and HTTP server. Create it with New, then call Run once.
type Witness struct {
	cfg      Config
	trust    *trust.Trust
	voter    *Voter
	server   *stream.Server // the embedded NATS server on which the witness publishes its status reports
	listener net.Listener
}

// New binds the addresses of the witness. Run releases them.
func New(cfg Config) (_ *Witness, err error) {
	cfg.Reloads = cmp.Or(cfg.Reloads, &topology.ReloadFeed{})
	cfg.Logger = cmp.Or(cfg.Logger, slog.New(slog.DiscardHandler))
	if cfg.Topology.Witness == nil {
		return nil, errors.New("topology.yaml has no witness: write witness: {} for one on this machine")
	}
	w, credentials := &Witness{cfg: cfg}, trust.ConfigFor(cfg.Topology, trust.PeerIdentity(region.Witness))
	credentials.Logger = cfg.Logger
	if w.trust, err = trust.Open(credentials); err != nil {
		return nil, err
	}
	w.voter = NewVoter(Dependencies{Store: voteFile(filepath.Join(cfg.Dir, "vote.json")), Now: time.Now, Dial: w.dial, Logger: cfg.Logger, Reloads: cfg.Reloads})
	defer func() {
		if err != nil {
			w.close()
		}
	}()
	here := cfg.Topology.Witness.WithListenAddresses()
	const reportsOnly = 2 << 20 // stream size in bytes; minimal, because the witness publishes no log entries
	w.server, err = stream.Serve(context.Background(), stream.Config{
		Region: region.Witness, ListenAddress: here.NATS, StoreDir: cfg.Dir, StreamBytes: reportsOnly, Trust: w.trust, Logger: cfg.Logger,
	})
	if err != nil {
		return nil, err
	}
	if w.listener, err = net.Listen("tcp", here.HTTP); err != nil {
		return nil, fmt.Errorf("listen for HTTP: %w", err)
	}
	return w, w.voter.ApplyTopology(cfg.Topology)
}

func (w *Witness) dial(cfg stream.PeerConfig) (PeerConnection, error) {
	cfg.Trust = w.trust
	return stream.Dial(cfg)
}

// Run votes until ctx is cancelled.
func (w *Witness) Run(ctx context.Context) error {
	defer w.close()
	g, ctx := errgroup.WithContext(ctx)
	g.Go(func() error { return w.voter.Run(ctx, w.server, w.cfg.Reloads.Topologies) })
	g.Go(func() error { return w.serve(ctx) })
	g.Go(func() error { return w.trust.WatchCredentialFiles(ctx) })
	return g.Wait()
}

func (w *Witness) close() {
	w.voter.Close()
	if w.listener != nil {
		_ = w.listener.Close()
	}
	if w.server != nil {
		if err := w.server.Close(); err != nil {
			w.cfg.Logger.Error("closing the server failed", "err", err)
		}
	}
}
