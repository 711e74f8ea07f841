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

// Tail is the end of a stream.
type Tail struct {
	Origin crdt.Origin   // the log in the stream, by its metadata; zero if they have none
	Last   region.Record // the last readable message; Seq 0 if there is none
	First  uint64        // the oldest sequence; earlier ones were deleted
	Begun  uint64        // the sequence with which the stream was created: its files have no earlier entry
	Fixed  bool          // it refuses Trim, as do the streams that builds up to 210faf3 have created
	Full   bool          // it has over half of its size limit, and so may have dropped its oldest entries for lack of room
	Next   uint64        // the sequence of the next message; 0 if there is no stream
	Refill bool          // peers do not see the stream yet
	Damage string        // why the stream cannot be continued; "" if it can
}

// Tail reads the end of the stream, whatever log it holds. It reads the last message too, because
// JetStream's counters may include lost ones.
func (l *Log) Tail(ctx context.Context) (Tail, error) {
	s, err := l.stream(ctx)
	if errors.Is(err, jetstream.ErrStreamNotFound) {
		return Tail{Damage: "there is no stream"}, nil
	}
	if err != nil {
		return Tail{}, fmt.Errorf("look up the stream: %w", err)
	}
	info := s.CachedInfo()
	if err := checkQuorum(info.Cluster, info.Config.Replicas); err != nil {
		return Tail{}, err
	}
	tail := Tail{First: info.State.FirstSeq, Begun: max(info.Config.FirstSeq, 1), Fixed: info.Config.DenyPurge}
	tail.Full = info.State.Bytes > uint64(max(info.Config.MaxBytes, 0))/2
	tail.Origin, tail.Refill = originOf(l.origin.Region, info.Config.Metadata)
	if tail.Last, err = record(s.GetLastMsgForSubject(ctx, l.server.names.log())); err != nil {
		return Tail{}, err
	}
	tail.Next = max(info.State.LastSeq, tail.Last.Seq) + 1 // a message may arrive between the two
	tail.Damage = l.damage(info.State, tail)
	return tail, nil
}

// maxReplicaSilence exceeds the second between a replica's messages to its leader.
const maxReplicaSilence = 5 * time.Second

// checkQuorum returns ErrNoQuorum unless the stream has a leader that most replicas follow.
// Without one it answers, perhaps with old state, but takes no entries.
func checkQuorum(c *jetstream.ClusterInfo, replicas int) error {
	if replicas <= 1 || c == nil {
		return nil
	}
	alive := 0
	if c.Leader != "" {
		alive++
	}
	for _, r := range c.Replicas {
		if !r.Offline && r.Active < maxReplicaSilence {
			alive++
		}
	}
	if c.Leader == "" || alive <= replicas/2 {
		return fmt.Errorf("%w: %d of %d are there", ErrNoQuorum, alive, replicas)
	}
	return nil
}

// originOf reads from a stream's metadata whose log it holds, the zero Origin if they do not say.
func originOf(name string, metadata map[string]string) (o crdt.Origin, refill bool) {
	text, refill := metadata[refillKey]
	if !refill {
		text = metadata[epochKey]
	}
	epoch, err := strconv.ParseUint(text, 10, 32)
	if err != nil || epoch == 0 {
		return crdt.Origin{}, refill
	}
	return crdt.Origin{Region: name, Epoch: uint32(epoch)}, refill
}

// record converts a message; Seq 0 if it is missing or unreadable. Other errors, as of a cluster
// that is starting, do not mean that.
func record(m *jetstream.RawStreamMsg, err error) (region.Record, error) {
	if refused := (*jetstream.APIError)(nil); errors.As(err, &refused) && refused.Code == 404 || errors.Is(err, jetstream.ErrMsgNotFound) {
		return region.Record{}, nil
	}
	if err != nil {
		return region.Record{}, fmt.Errorf("read the stream: %w", err)
	}
	return region.Record{Seq: m.Sequence, Payload: m.Data}, nil
}

// damage compares the stream with what it should be. JetStream keeps serving from open files
// after their directory is deleted.
func (l *Log) damage(s jetstream.StreamState, t Tail) string {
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
	case s.Msgs > 0 && t.Last.Seq < s.LastSeq:
		return fmt.Sprintf("it should end with entry %d, but the last readable one is %d", s.LastSeq, t.Last.Seq)
	default:
		return ""
	}
}

// Read returns one record of the stream; Seq 0 if it is missing or unreadable.
func (l *Log) Read(ctx context.Context, seq uint64) (region.Record, error) {
	s, err := l.stream(ctx)
	if err != nil {
		return region.Record{}, fmt.Errorf("look up the stream: %w", err)
	}
	return record(s.GetMsg(ctx, seq))
}

// Records yields the readable records of the stream from a sequence to its present end, whatever
// log it holds. It ends with the first error.
func (l *Log) Records(ctx context.Context, from uint64) iter.Seq2[region.Record, error] {
	return func(yield func(region.Record, error) bool) {
		s, err := l.stream(ctx)
		if errors.Is(err, jetstream.ErrStreamNotFound) {
			return
		}
		if err != nil {
			yield(region.Record{}, fmt.Errorf("look up the stream: %w", err))
			return
		}
		held, next := s.CachedInfo().State, jetstream.WithGetMsgSubject(l.server.names.log())
		for seq := max(1, from, held.FirstSeq); seq <= held.LastSeq; seq++ {
			r, err := record(s.GetMsg(ctx, seq, next))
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
