package stream

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/pangea-db/pangea/region"
)

// Errors that end a session. The reader then opens a new session at its stored position.
var (
	ErrLinkLost          = errors.New("the link was lost")
	ErrHeartbeatsStopped = errors.New("the peer's heartbeats stopped")
	ErrConsumerDeleted   = errors.New("the consumer was deleted")
	// ErrPositionBeyondStream means that the requested start position is beyond the end of the stream. JetStream itself would
	// accept such a position, and silently skip new entries until the stream reaches it.
	ErrPositionBeyondStream = errors.New("the peer's stream ends before our position")
)

// Flow control for reading a peer's stream:
//
//   - pullWindowBytes is more than twice the bandwidth-delay product of a 150 ms link at 25 MB/s. It is far below the
//     server's MaxPending, so that pings do not queue behind data.
//   - pullWindowMessages limits the number of messages that the NATS client buffers.
//   - pullExpiry is long, because an expired pull request leaves the link idle for a round trip. A busy link uses half
//     of the window before then, which renews the request.
const (
	pullWindowBytes    = 8 << 20
	pullWindowMessages = 4096
	pullExpiry         = 5 * time.Minute
	heartbeatInterval  = time.Second
	// consumerIdleTimeout is how long the server keeps an unused consumer. The next session creates a new one.
	consumerIdleTimeout = time.Hour
)

// IdleTimeout is how long a reader should wait for a message before it checks whether the stream has stalled. Missing
// heartbeats end the session sooner than that.
const IdleTimeout = 3 * heartbeatInterval

// Session reads a peer's stream from one position, over one connection. The reader must check each
// sequence: JetStream does not resend what was in flight when a link was cut.
type Session struct {
	peer         *Peer
	ctx          context.Context // cancelled by the caller's context, by a lost connection, or by Close
	cancel       context.CancelFunc
	messages     jetstream.MessagesContext
	receiveQueue chan receiveResult
}

// receiveResult is a received message, or the error that ended the session.
type receiveResult struct {
	jetstream.Msg
	err error
}

// maxBufferedMessages limits the queue of received messages, so that it holds at most 16 MB.
const maxBufferedMessages = 16 << 20 / region.MaxEntryBytes

// Message is one message of a peer's stream.
type Message struct {
	region.EncodedEntry
	StreamLastSeq uint64 // the stream's last sequence at the time this message was sent
}

// Open starts a session that reads from sequence after+1, regardless of what earlier sessions have read. state must
// come from Peer.State. The session ends when ctx does.
func (p *Peer) Open(ctx context.Context, state State, after uint64) (*Session, error) {
	if after > state.LastSeq {
		return nil, fmt.Errorf("%w: %d, ours is %d", ErrPositionBeyondStream, state.LastSeq, after)
	}
	s := &Session{peer: p, receiveQueue: make(chan receiveResult, maxBufferedMessages)}
	var err error
	if s.ctx, s.cancel, err = p.connectionContext(ctx); err != nil {
		return nil, err
	}
	if err := s.startConsumer(after + 1); err != nil {
		s.cancel()
		return nil, err
	}
	return s, nil
}

// startConsumer recreates the consumer at sequence first, and starts pulling. Deleting the old consumer cancels the
// outstanding pulls of a vanished reader, which would otherwise take some of the messages. Resetting a consumer in
// place would require NATS 2.14.
func (s *Session) startConsumer(first uint64) error {
	p, stream := s.peer, s.peer.names.streamName()
	cfg := p.consumerConfig(first)
	if err := s.deleteConsumer(cfg.Durable); err != nil {
		return p.wrapError(s.ctx, "delete a consumer of", err)
	}
	consumer, err := p.js.CreateConsumer(s.ctx, stream, cfg)
	if err != nil {
		return p.wrapError(s.ctx, "create a consumer of", err)
	}
	s.messages, err = consumer.Messages(
		jetstream.PullMaxMessagesWithBytesLimit(pullWindowMessages, pullWindowBytes),
		jetstream.PullExpiry(pullExpiry),
		jetstream.PullHeartbeat(heartbeatInterval))
	if err != nil {
		return p.wrapError(s.ctx, "pull from", err)
	}
	go s.receiveLoop()
	go s.deleteLegacyConsumers()
	return nil
}

// receiveLoop copies incoming messages to s.receiveQueue, because the NATS client has no non-blocking receive.
func (s *Session) receiveLoop() {
	for {
		m, err := s.messages.Next()
		select {
		case s.receiveQueue <- receiveResult{m, err}:
		case <-s.ctx.Done():
			return
		}
		if err != nil {
			return
		}
	}
}

// deleteLegacyConsumers deletes the consumers that older builds have created. After a downgrade, those builds create
// them again.
func (s *Session) deleteLegacyConsumers() {
	for _, name := range legacyConsumerNames(s.peer.cfg.LocalRegion) {
		if err := s.deleteConsumer(name); err != nil {
			s.peer.cfg.Logger.Debug("cannot delete the consumer of an older build", "consumer", name, "err", err)
		}
	}
}

func (s *Session) deleteConsumer(consumer string) error {
	err := s.peer.js.DeleteConsumer(s.ctx, s.peer.names.streamName(), consumer)
	if errors.Is(err, jetstream.ErrConsumerNotFound) {
		return nil
	}
	return err
}

// consumerConfig returns the configuration of a consumer that starts at sequence first. The consumer is durable, so
// that it survives a lost link. It uses neither disk nor acknowledgements, because the reader keeps its position in its
// own database.
func (p *Peer) consumerConfig(first uint64) jetstream.ConsumerConfig {
	return jetstream.ConsumerConfig{
		Durable:           consumerName(p.cfg.LocalRegion),
		Description:       p.cfg.LocalRegion + " reads the log of " + p.cfg.PeerRegion,
		DeliverPolicy:     jetstream.DeliverByStartSequencePolicy,
		OptStartSeq:       first,
		AckPolicy:         jetstream.AckNonePolicy,
		MemoryStorage:     true,
		InactiveThreshold: consumerIdleTimeout,
	}
}

// Next waits up to the duration d for a message; ok is false if none arrives. If d is 0, Next does not block.
func (s *Session) Next(d time.Duration) (m Message, ok bool, err error) {
	r, ok := s.awaitMessage(d)
	if err := s.Err(); err != nil {
		return Message{}, false, err
	}
	if r.err != nil {
		return Message{}, false, s.translateError(r.err)
	}
	if !ok {
		return Message{}, false, nil
	}
	meta, err := r.Metadata()
	if err != nil {
		return Message{}, false, fmt.Errorf("read a message's metadata: %w", err)
	}
	seq := meta.Sequence.Stream
	record := region.EncodedEntry{Seq: seq, Payload: r.Data(), EntryHints: decodeHints(r.Headers())}
	return Message{EncodedEntry: record, StreamLastSeq: seq + meta.NumPending}, true, nil
}

func (s *Session) awaitMessage(d time.Duration) (r receiveResult, ok bool) {
	select {
	case r = <-s.receiveQueue:
		return r, true
	default:
	}
	if d == 0 {
		return r, false
	}
	late := time.NewTimer(d)
	defer late.Stop()
	select {
	case r = <-s.receiveQueue:
		return r, true
	case <-late.C:
	case <-s.ctx.Done():
	}
	return r, false
}

// Err returns why the session has ended, nil if it has not.
func (s *Session) Err() error {
	if s.ctx.Err() == nil {
		return nil
	}
	return s.translateError(s.ctx.Err())
}

func (s *Session) translateError(err error) error {
	switch {
	case errors.Is(err, jetstream.ErrNoHeartbeat):
		return ErrHeartbeatsStopped
	case errors.Is(err, jetstream.ErrConsumerDeleted):
		return ErrConsumerDeleted
	default:
		return s.peer.wrapError(s.ctx, "read", err)
	}
}

// Close ends the session. The consumer remains until the next session replaces it.
func (s *Session) Close() {
	s.cancel()
	s.messages.Stop()
}
