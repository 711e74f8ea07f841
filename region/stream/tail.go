package stream

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"os"
	"strconv"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// Tail describes the last entry, the bounds and the health of a region's own stream.
type Tail struct {
	Origin             crdt.Origin         // the log that the stream holds, according to its metadata; zero if unknown
	LastEntry          region.EncodedEntry // the last readable message; Seq 0 if there is none
	FirstSeq           uint64              // sequence number of the oldest message in the stream
	FirstSeqAtCreation uint64              // sequence number at which the stream began when it was created
	TrimDenied         bool                // whether the stream's configuration forbids trimming; old builds created such streams
	OverHalfFull       bool                // the stream is above half of its size limit, so it may have evicted its oldest entries
	NextSeq            uint64              // the sequence of the next message; 0 if there is no stream
	Refilling          bool                // the stream is being refilled, and is hidden from peers
	DamageReason       string              // why the stream must be recreated before more entries are appended; "" if it is intact
}

// Tail returns the bounds and health of the stream, whichever log it holds. It reads the last message itself, because
// JetStream's counters may include lost messages.
func (l *Log) Tail(ctx context.Context) (Tail, error) {
	s, err := l.lookUpStream(ctx)
	if errors.Is(err, jetstream.ErrStreamNotFound) {
		return Tail{DamageReason: "there is no stream"}, nil
	}
	if err != nil {
		return Tail{}, fmt.Errorf("look up the stream: %w", err)
	}
	info := s.CachedInfo()
	if err := checkQuorum(info.Cluster, info.Config.Replicas); err != nil {
		return Tail{}, err
	}
	tail := Tail{FirstSeq: info.State.FirstSeq, FirstSeqAtCreation: max(info.Config.FirstSeq, 1), TrimDenied: info.Config.DenyPurge}
	tail.OverHalfFull = info.State.Bytes > uint64(max(info.Config.MaxBytes, 0))/2
	tail.Origin, tail.Refilling = originFromMetadata(l.origin.Region, info.Config.Metadata)
	if tail.LastEntry, err = toEncodedEntry(s.GetLastMsgForSubject(ctx, l.server.names.logSubject())); err != nil {
		return Tail{}, err
	}
	tail.NextSeq = max(info.State.LastSeq, tail.LastEntry.Seq) + 1 // the last entry was read after the stream's state, and may be newer
	tail.DamageReason = l.describeDamage(info.State, tail)
	return tail, nil
}

// replicaTimeout is how long a replica may be inactive before it counts as down. Replicas contact their leader every
// second.
const replicaTimeout = 5 * time.Second

// checkQuorum returns ErrNoQuorum unless the stream has a leader and a majority of live replicas. Without a quorum
// JetStream still responds, possibly with stale state, but accepts no entries.
func checkQuorum(c *jetstream.ClusterInfo, replicas int) error {
	if replicas <= 1 || c == nil {
		return nil
	}
	if c.Leader == "" {
		return fmt.Errorf("%w: its replicas have elected no leader", ErrNoQuorum)
	}
	alive := 1
	for _, r := range c.Replicas {
		if !r.Offline && r.Active < replicaTimeout {
			alive++
		}
	}
	if alive <= replicas/2 {
		return fmt.Errorf("%w: %d of its %d replicas are available", ErrNoQuorum, alive, replicas)
	}
	return nil
}

// originFromMetadata returns which log a region's stream holds, and whether the stream is still being refilled. It
// returns the zero Origin if the metadata has no valid epoch.
func originFromMetadata(regionName string, metadata map[string]string) (o crdt.Origin, refilling bool) {
	text, refilling := metadata[refillingMetadataKey]
	if !refilling {
		text = metadata[epochMetadataKey]
	}
	epoch, err := strconv.ParseUint(text, 10, 32)
	if err != nil || epoch == 0 {
		return crdt.Origin{}, refilling
	}
	return crdt.Origin{Region: regionName, Epoch: uint32(epoch)}, refilling
}

// toEncodedEntry converts the result of a JetStream message lookup to a log entry. A missing or unreadable message
// yields Seq 0 and no error.
func toEncodedEntry(m *jetstream.RawStreamMsg, err error) (region.EncodedEntry, error) {
	if refused := (*jetstream.APIError)(nil); errors.As(err, &refused) && refused.Code == 404 || errors.Is(err, jetstream.ErrMsgNotFound) {
		return region.EncodedEntry{}, nil
	}
	if err != nil {
		return region.EncodedEntry{}, fmt.Errorf("read the stream: %w", err)
	}
	return region.EncodedEntry{Seq: m.Sequence, Payload: m.Data}, nil
}

// describeDamage returns why the stream must be recreated, or "" if it is intact. It checks the stream's directory too,
// because JetStream keeps serving from open files after they are deleted.
func (l *Log) describeDamage(s jetstream.StreamState, t Tail) string {
	var err error
	if l.server.streamDir != "" {
		_, err = os.Stat(l.server.streamDir)
	}
	switch {
	case t.Origin != l.origin:
		return fmt.Sprintf("it holds epoch %d, not %d", t.Origin.Epoch, l.origin.Epoch)
	case errors.Is(err, os.ErrNotExist):
		return fmt.Sprintf("its directory %s is gone", l.server.streamDir)
	case s.NumDeleted > 0:
		return fmt.Sprintf("%d entries are missing between %d and %d", s.NumDeleted, s.FirstSeq, s.LastSeq)
	case s.Msgs > 0 && t.LastEntry.Seq < s.LastSeq:
		return fmt.Sprintf("it should end with entry %d, but the last readable one is %d", s.LastSeq, t.LastEntry.Seq)
	default:
		return ""
	}
}

// Read returns the log entry with sequence number seq from the stream. The result has Seq 0 if the entry is missing or
// unreadable.
func (l *Log) Read(ctx context.Context, seq uint64) (region.EncodedEntry, error) {
	s, err := l.lookUpStream(ctx)
	if err != nil {
		return region.EncodedEntry{}, fmt.Errorf("look up the stream: %w", err)
	}
	return toEncodedEntry(s.GetMsg(ctx, seq))
}

// Records yields the stream's readable log entries, starting at sequence number from, even if they belong to the log of
// another epoch. It stops at the current end or after the first error.
func (l *Log) Records(ctx context.Context, from uint64) iter.Seq2[region.EncodedEntry, error] {
	return func(yield func(region.EncodedEntry, error) bool) {
		s, err := l.lookUpStream(ctx)
		if errors.Is(err, jetstream.ErrStreamNotFound) {
			return
		}
		if err != nil {
			yield(region.EncodedEntry{}, fmt.Errorf("look up the stream: %w", err))
			return
		}
		held, next := s.CachedInfo().State, jetstream.WithGetMsgSubject(l.server.names.logSubject())
		for seq := max(1, from, held.FirstSeq); seq <= held.LastSeq; seq++ {
			r, err := toEncodedEntry(s.GetMsg(ctx, seq, next))
			if r.Seq == 0 && err == nil {
				continue
			}
			if !yield(r, err) || err != nil {
				return
			}
			seq = r.Seq
		}
	}
}
