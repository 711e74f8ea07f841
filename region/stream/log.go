package stream

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strconv"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// Metadata keys for the stream's log epoch. The key in use shows whether the stream is readable or still being
// refilled.
const (
	epochMetadataKey     = "epoch"
	refillingMetadataKey = "refill"
)

// Log gives write access to the JetStream stream that carries this region's log. Only package shipper writes to it.
type Log struct {
	origin crdt.Origin
	server *Server
}

// Publish appends consecutive records, and returns once JetStream has stored them all (in a cluster, on a majority of
// replicas). After an error some records may still be stored, so the caller must read Tail again. Publishing a record
// twice is safe, because each message states the sequence that it must follow (I3).
func (l *Log) Publish(ctx context.Context, records []region.EncodedEntry) error {
	if _, err := l.server.nameClaim.acquire(); err != nil {
		return err
	}
	acks := make([]jetstream.PubAckFuture, 0, len(records))
	for _, r := range records {
		m := &nats.Msg{Subject: l.server.names.logSubject(), Data: r.Payload, Header: encodeHints(r.EntryHints)}
		ack, err := l.server.js.PublishMsgAsync(m, jetstream.WithExpectLastSequence(r.Seq-1), jetstream.WithRetryAttempts(0),
			jetstream.WithStallWait(l.server.ackTimeout)) // When too many publishes are pending, the default wait of 200 ms is too short.
		if err != nil {
			return fmt.Errorf("publish entry %d: %w", r.Seq, err)
		}
		acks = append(acks, ack)
	}
	for i, ack := range acks {
		select {
		case <-ack.Ok():
		case err := <-ack.Err():
			return fmt.Errorf("publish entry %d: %w", records[i].Seq, err)
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return nil
}

// Recreate replaces the stream with an empty one that starts at sequence first. The new stream is hidden from peers
// until ExposeToPeers is called, because a partly refilled stream would make them believe that they have caught up.
func (l *Log) Recreate(ctx context.Context, first uint64) error {
	if _, err := l.server.nameClaim.acquire(); err != nil {
		return err
	}
	if err := l.deleteStream(ctx); err != nil {
		return err
	}
	s, err := l.createStream(ctx, first)
	if err != nil {
		return fmt.Errorf("create the stream from entry %d: %w", first, err)
	}
	if last := s.CachedInfo().State.LastSeq; last != first-1 {
		return fmt.Errorf("create the stream from entry %d: it already ends with entry %d", first, last)
	}
	return nil
}

// createStream creates the stream, and tries up to three times if its files cannot be created. After deleting a stream, the
// server removes two directories in the background, which races with creating them for the new stream.
func (l *Log) createStream(ctx context.Context, first uint64) (s jetstream.Stream, err error) {
	const createFailed jetstream.ErrorCode = 10049
	for range 3 {
		s, err = l.server.js.CreateStream(ctx, l.config(first))
		if api, ok := errors.AsType[*jetstream.APIError](err); !ok || api.ErrorCode != createFailed {
			break
		}
	}
	return s, err
}

// Trim deletes the stream's entries before the sequence number first. Their bytes remain on disk in any JetStream block
// file that also has later entries.
func (l *Log) Trim(ctx context.Context, first uint64) error {
	s, err := l.lookUpStream(ctx)
	if err == nil {
		err = s.Purge(ctx, jetstream.WithPurgeSequence(first))
	}
	if err != nil {
		return fmt.Errorf("delete the stream's entries before %d: %w", first, err)
	}
	return nil
}

// deleteStream deletes the stream and its files. JetStream's own background deletion can skip the files when streams are
// deleted in quick succession, and the next stream would then start with the old entries.
func (l *Log) deleteStream(ctx context.Context) error {
	err := l.server.js.DeleteStream(ctx, l.server.names.streamName())
	if err != nil && !errors.Is(err, jetstream.ErrStreamNotFound) {
		return fmt.Errorf("delete the stream: %w", err)
	}
	if l.server.streamDir == "" {
		return nil
	}
	if err := os.RemoveAll(l.server.streamDir); err != nil {
		return fmt.Errorf("delete the stream's files: %w", err)
	}
	return nil
}

func (l *Log) config(first uint64) jetstream.StreamConfig {
	return jetstream.StreamConfig{
		Name:        l.server.names.streamName(),
		Description: "the log of " + l.origin.String() + ", a cache of its outbox",
		Subjects:    []string{l.server.names.logSubject()},
		Storage:     jetstream.FileStorage,
		Replicas:    l.server.replicas,
		Retention:   jetstream.LimitsPolicy,
		Discard:     jetstream.DiscardOld, // Peers fetch discarded entries through GET /log instead.
		MaxBytes:    l.server.maxStreamBytes,
		MaxMsgSize:  2 * region.MaxEntryBytes,
		FirstSeq:    first,
		Duplicates:  2 * time.Second, // The deduplication window has no effect, because entries have no message ID.
		DenyDelete:  true,
		AllowDirect: false, // direct reads could be served by a stale replica
		Metadata:    map[string]string{refillingMetadataKey: l.epoch()},
	}
}

// ExposeToPeers makes a refilled stream visible to peers, and applies the configured size limit and replica count. It is
// idempotent.
func (l *Log) ExposeToPeers(ctx context.Context) error {
	s, err := l.lookUpStream(ctx)
	if err != nil {
		return fmt.Errorf("look up the stream: %w", err)
	}
	cfg := s.CachedInfo().Config
	hidden := cfg.Metadata[refillingMetadataKey] == l.epoch()
	if !hidden && cfg.MaxBytes == l.server.maxStreamBytes && cfg.Replicas == l.server.replicas {
		return nil
	}
	if hidden {
		cfg.Metadata = map[string]string{epochMetadataKey: l.epoch()}
	}
	cfg.MaxBytes, cfg.Replicas = l.server.maxStreamBytes, l.server.replicas
	_, err = l.server.js.UpdateStream(ctx, cfg)
	if refusal := (*jetstream.APIError)(nil); !hidden && errors.As(err, &refusal) {
		l.server.logLimitUpdateRefused(refusal)
		return nil
	}
	if err != nil {
		return fmt.Errorf("offer stream %s: %w", cfg.Name, err)
	}
	return nil
}

func (l *Log) lookUpStream(ctx context.Context) (jetstream.Stream, error) {
	if _, err := l.server.nameClaim.acquire(); err != nil {
		return nil, err
	}
	return l.server.js.Stream(ctx, l.server.names.streamName())
}

func (l *Log) epoch() string { return strconv.FormatUint(uint64(l.origin.Epoch), 10) }
