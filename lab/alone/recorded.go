package alone

import (
	"context"
	"fmt"
	"log/slog"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/lab/experiment"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/stream"
	"github.com/pangea-db/pangea/region/topology"
)

// recordedLog holds the entries that a peer appended to its log during one period of load.
type recordedLog struct {
	loadStartedAt time.Time // when the load began
	entries       []*region.Entry
}

func (t recordedLog) eventCount() (n int) {
	for _, e := range t.entries {
		n += len(e.Events)
	}
	return n
}

// waitTimeout limits each wait for a stream connection, a log entry, a status report, or the region's catch-up.
const waitTimeout = 30 * time.Second

// recordPeerLogs sends each step's load to the peers, and stores the resulting log entries in the step.
func recordPeerLogs(ctx context.Context, w *experiment.World, steps []*loadStep) error {
	peers := w.Topology.Regions[1:]
	var addresses []string
	for _, peer := range peers {
		addresses = append(addresses, peer.HTTP)
	}
	read := crdt.Vector{}
	for i, s := range steps {
		w.Logf("recording the logs of the peers: step %d of %d", i+1, len(steps))
		result, err := s.runLoadGenerator(ctx, w, s.seed, 0, addresses...)
		if err != nil {
			return err
		}
		if all := result.Report.Total; all.SuccessCount != all.Count {
			return fmt.Errorf("%d of %d writes failed at %.0f writes/s: try lower -rates", all.Count-all.SuccessCount, all.Count, s.WritesPerSecond)
		}
		if _, err := w.AwaitReplication(ctx); err != nil {
			return err
		}
		s.recordedPeerLogs = map[string]recordedLog{}
		for _, peer := range peers {
			entries, err := readLog(ctx, peer, read)
			if err != nil {
				return fmt.Errorf("read the log of %s: %w", peer.Name, err)
			}
			s.recordedPeerLogs[peer.Name] = recordedLog{result.StartedAt, entries}
		}
	}
	return nil
}

// readLog returns the entries of a region's log that come after cursor, and advances cursor past them.
func readLog(ctx context.Context, of topology.Region, cursor crdt.Vector) (entries []*region.Entry, err error) {
	ctx, cancel := context.WithTimeout(ctx, waitTimeout)
	defer cancel()
	link, err := dialStream(ctx, stream.PeerConfig{LocalRegion: "tape", PeerRegion: of.Name, Address: of.NATS})
	if err != nil {
		return nil, err
	}
	defer link.Close()
	state, err := link.State(ctx)
	if err != nil {
		return nil, err
	}
	session, err := link.Open(ctx, state, cursor[state.Origin])
	if err != nil {
		return nil, err
	}
	defer session.Close()
	for ; cursor[state.Origin] < state.LastSeq; cursor[state.Origin]++ {
		e, err := nextEntry(session, cursor[state.Origin]+1)
		if err != nil {
			return nil, err
		}
		entries = append(entries, e)
	}
	return entries, nil
}

// nextEntry waits for the next log entry from a stream session. It fails unless the entry's sequence number is seq.
func nextEntry(session *stream.Session, seq uint64) (*region.Entry, error) {
	for {
		m, ok, err := session.Next(waitTimeout)
		switch {
		case err != nil:
			return nil, err
		case !ok:
			continue
		case m.Seq != seq:
			return nil, fmt.Errorf("got entry %d, want %d", m.Seq, seq)
		}
		e, err := region.Decode(m.Payload)
		if err == nil {
			e.EntryHints = m.EntryHints
		}
		return e, err
	}
}

// dialStream connects to a region's stream, and waits for the connection.
func dialStream(ctx context.Context, cfg stream.PeerConfig) (*stream.Peer, error) {
	cfg.Logger = slog.New(slog.DiscardHandler)
	link, err := stream.Dial(cfg)
	if err != nil {
		return nil, err
	}
	select {
	case <-link.LinkUp():
		return link, nil
	case <-time.After(waitTimeout):
		err = fmt.Errorf("no connection to %s at %s within %v", cfg.PeerRegion, cfg.Address, waitTimeout)
	case <-ctx.Done():
		err = ctx.Err()
	}
	link.Close()
	return nil, err
}
