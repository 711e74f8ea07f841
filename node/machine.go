package node

import (
	"context"
	"iter"
	"net"
	"time"

	"github.com/pangea-db/pangea/applier"
	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/api"
	"github.com/pangea-db/pangea/region/election"
	"github.com/pangea-db/pangea/region/eraser"
	"github.com/pangea-db/pangea/region/gc"
	"github.com/pangea-db/pangea/region/handles"
	"github.com/pangea-db/pangea/region/service"
	"github.com/pangea-db/pangea/region/store"
	"github.com/pangea-db/pangea/region/stream"
	"github.com/pangea-db/pangea/region/writer"
	"github.com/pangea-db/pangea/shipper"
)

// Machine provides a region's clock, database, streams and listener. The simulation substitutes its own implementation.
type Machine interface {
	Now() time.Time
	OpenStore(ctx context.Context, cfg store.Config) (Store, error)
	ServeStream(ctx context.Context, cfg stream.Config) (Stream, error)
	ConnectCluster(cfg stream.ClusterConfig) (Stream, error)
	DialPeer(cfg stream.PeerConfig) (Peer, error)
	Listen(address string) (net.Listener, error)
}

// Store is the region's database. It is implemented by writer.Postgres.
type Store interface {
	writer.Store
	service.Reader
	handles.Reader
	api.AuditReader
	election.Store
	eraser.Store
	gc.Store
	gc.IndexStore
	service.IndexReader
	ReadLog(ctx context.Context, log crdt.Origin, from uint64, maxBytes int) ([]region.EncodedEntry, error)
	RegisterAndListPeers(ctx context.Context, names []string) ([]store.Peer, error)
	SavePeers(ctx context.Context, peers []store.Peer) error
	SaveWriteWatermarks(ctx context.Context, c region.WriteWatermarks) error
	LogSize(ctx context.Context, log crdt.Origin) (int64, error)
	RowCounts(ctx context.Context) (store.RowCounts, error)
	DiskUsage(ctx context.Context) (store.DiskUsage, error)
	CountAsyncStandbys(ctx context.Context) (int, error)
	Problems() []region.Problem
	MergeNote(ctx context.Context, name string, ours store.Note) (store.Note, error)
	Address() string
	WhyUnreadable() string
	Close()
}

// Stream is the server of the region's own stream. See stream.Server.
type Stream interface {
	Log(origin crdt.Origin) Log
	PublishReport(r region.Report) error
	Size() int64
	Dir() string
	ID() string
	Close() error
}

// Log reads and writes the region's own stream. It is implemented by stream.Log.
type Log interface {
	shipper.Stream
	Records(ctx context.Context, from uint64) iter.Seq2[region.EncodedEntry, error]
}

// Peer is the connection to a peer's stream.
type Peer interface {
	applier.Peer
	Name() string
	Close()
}

// realMachine implements Machine with Postgres, JetStream, and the system's network and clock.
type realMachine struct{}

func (realMachine) Now() time.Time { return time.Now() }

func (realMachine) OpenStore(ctx context.Context, cfg store.Config) (Store, error) {
	s, err := store.Open(ctx, cfg)
	if err != nil {
		return nil, err
	}
	return writer.Postgres{Store: s}, nil
}

func (realMachine) ServeStream(ctx context.Context, cfg stream.Config) (Stream, error) {
	return adaptServer(stream.Serve(ctx, cfg))
}

func (realMachine) ConnectCluster(cfg stream.ClusterConfig) (Stream, error) {
	return adaptServer(stream.ConnectCluster(cfg))
}

func (realMachine) DialPeer(cfg stream.PeerConfig) (Peer, error) {
	p, err := stream.Dial(cfg)
	if err != nil {
		return nil, err
	}
	return applier.StreamPeer{Peer: p}, nil
}

func (realMachine) Listen(address string) (net.Listener, error) { return net.Listen("tcp", address) }

type streamAdapter struct{ *stream.Server }

func adaptServer(s *stream.Server, err error) (Stream, error) {
	if err != nil {
		return nil, err
	}
	return streamAdapter{s}, nil
}

func (s streamAdapter) Log(origin crdt.Origin) Log { return s.Server.Log(origin) }
