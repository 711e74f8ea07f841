package stream

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/pangea-db/pangea/region"
)

// Reasons for the end of a session. The reader opens another one, after its stored position.
var (
	ErrLinkLost  = errors.New("the link was lost")
	ErrHeartbeat = errors.New("the peer's heartbeats stopped")
	ErrDeleted   = errors.New("the consumer was deleted")
	// ErrAhead means that the start position is after the end of the stream. JetStream would
	// accept it and skip the entries published before it.
	ErrAhead = errors.New("the peer's stream ends before our position")
)

// The window exceeds twice what a 150 ms link carries at 25 MB/s, and stays far below the server's
// MaxPending, so that pings do not wait behind data. Its number of messages limits the client's
// buffer. A pull lasts longer than a busy link takes to use half of the window, when the next one
// is sent: after one that expires, the link is idle for a round trip.
const (
	windowBytes    = 8 << 20
	windowMessages = 4096
	pullExpiry     = 5 * time.Minute
	heartbeat      = time.Second
	// unreadFor is how long the server keeps a consumer that nobody reads. The next session makes another one.
	unreadFor = time.Hour
)

// Quiet is how long a stream brings nothing before its reader asks why. If its heartbeats stop too, the session has ended by then.
const Quiet = 3 * heartbeat

// Session reads a peer's stream from one position, over one connection. The reader must check each
// sequence: JetStream does not resend what was in flight when a link was cut.
type Session struct {
	peer     *Peer
	ctx      context.Context // ends with the caller's, the connection or Close
	end      context.CancelFunc
	messages jetstream.MessagesContext
	received chan received
}

// received is a message, or why there are no more.
type received struct {
	jetstream.Msg
	err error
}

// maxReceived is how many messages wait for the reader beside those of the window: 16 MB at most.
const maxReceived = 16 << 20 / region.MaxEntry

// Message is one message of a peer's stream.
type Message struct {
	region.Record
	Last uint64 // the stream's last sequence when this was sent
}

// Open starts a session after a position of the stream that State has described, whatever was
// acknowledged before. The session ends with ctx.
func (p *Peer) Open(ctx context.Context, state State, after uint64) (*Session, error) {
	if after > state.Last {
		return nil, fmt.Errorf("%w: %d, ours is %d", ErrAhead, state.Last, after)
	}
	s := &Session{peer: p, received: make(chan received, maxReceived)}
	var err error
	if s.ctx, s.end, err = p.during(ctx); err != nil {
		return nil, err
	}
	if err := s.pull(after + 1); err != nil {
		s.end()
		return nil, err
	}
	return s, nil
}

// pull makes a consumer that begins with first, and starts to pull. The one before it takes with it the pulls of a reader
// that vanished, which would share the messages. To reset it would need a NATS server of version 2.14.
func (s *Session) pull(first uint64) error {
	p, stream := s.peer, s.peer.names.stream()
	cfg := p.consumer(first)
	if err := s.drop(cfg.Durable); err != nil {
		return p.failed(s.ctx, "delete a consumer of", err)
	}
	consumer, err := p.js.CreateConsumer(s.ctx, stream, cfg)
	if err != nil {
		return p.failed(s.ctx, "create a consumer of", err)
	}
	s.messages, err = consumer.Messages(
		jetstream.PullMaxMessagesWithBytesLimit(windowMessages, windowBytes),
		jetstream.PullExpiry(pullExpiry),
		jetstream.PullHeartbeat(heartbeat))
	if err != nil {
		return p.failed(s.ctx, "pull from", err)
	}
	go s.receive()
	go s.dropFormer()
	return nil
}

// receive passes on what arrives. So Next sees at once that nothing has, which NATS cannot tell without a wait.
func (s *Session) receive() {
	for {
		m, err := s.messages.Next()
		select {
		case s.received <- received{m, err}:
		case <-s.ctx.Done():
			return
		}
		if err != nil {
			return
		}
	}
}

// dropFormer deletes the consumers that older builds have created. If they run again, they create others.
func (s *Session) dropFormer() {
	for _, name := range formerConsumersOf(s.peer.cfg.Self) {
		if err := s.drop(name); err != nil {
			s.peer.cfg.Logger.Debug("the consumer of an older build stays", "consumer", name, "err", err)
		}
	}
}

func (s *Session) drop(consumer string) error {
	err := s.peer.js.DeleteConsumer(s.ctx, s.peer.names.stream(), consumer)
	if errors.Is(err, jetstream.ErrConsumerNotFound) {
		return nil
	}
	return err
}

// consumer is durable, so that a cut link does not end it. The server neither stores its position nor waits for
// acknowledgements: that is in the reader's database.
func (p *Peer) consumer(first uint64) jetstream.ConsumerConfig {
	return jetstream.ConsumerConfig{
		Durable:           consumerOf(p.cfg.Self),
		Description:       p.cfg.Self + " reads the log of " + p.cfg.Name,
		DeliverPolicy:     jetstream.DeliverByStartSequencePolicy,
		OptStartSeq:       first,
		AckPolicy:         jetstream.AckNonePolicy,
		MemoryStorage:     true,
		InactiveThreshold: unreadFor,
	}
}

// Next waits up to d for a message; ok is false if there is none. If d is 0 it takes only what has arrived.
func (s *Session) Next(d time.Duration) (m Message, ok bool, err error) {
	r, ok := s.await(d)
	if err := s.Err(); err != nil {
		return Message{}, false, err
	}
	if r.err != nil {
		return Message{}, false, s.reason(r.err)
	}
	if !ok {
		return Message{}, false, nil
	}
	meta, err := r.Metadata()
	if err != nil {
		return Message{}, false, fmt.Errorf("read a message's metadata: %w", err)
	}
	seq, header := meta.Sequence.Stream, r.Headers()
	record := region.Record{Seq: seq, Payload: r.Data(), Quiet: header.Get(quietKey) != "", Traced: header.Get(tracedKey) != ""}
	return Message{Record: record, Last: seq + meta.NumPending}, true, nil
}

func (s *Session) await(d time.Duration) (r received, ok bool) {
	select {
	case r = <-s.received:
		return r, true
	default:
	}
	if d == 0 {
		return r, false
	}
	late := time.NewTimer(d)
	defer late.Stop()
	select {
	case r = <-s.received:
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
	return s.reason(s.ctx.Err())
}

func (s *Session) reason(err error) error {
	switch {
	case errors.Is(err, jetstream.ErrNoHeartbeat):
		return ErrHeartbeat
	case errors.Is(err, jetstream.ErrConsumerDeleted):
		return ErrDeleted
	default:
		return s.peer.failed(s.ctx, "read", err)
	}
}

// Close ends the session. The next one may reset the consumer afterwards.
func (s *Session) Close() {
	s.end()
	s.messages.Stop()
}
