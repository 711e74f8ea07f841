package node_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/pangea-db/pangea/internal/poll"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// redeliver resets a reader's consumer of a region's stream, so that the reader gets again all that it
// has got by this consumer. A consumer or stream that is just being recreated is skipped.
func redeliver(t testing.TB, w *regiontest.World, from, to string) {
	t.Helper()
	onStream(t, w, from, func(ctx context.Context, js jetstream.JetStream) error {
		consumer, err := js.Consumer(ctx, "LOG_"+from, to+"-session")
		if err == nil {
			_, err = js.ResetConsumerToSequence(ctx, "LOG_"+from, to+"-session", consumer.CachedInfo().Config.OptStartSeq)
		}
		for _, notNow := range []error{jetstream.ErrConsumerNotFound, jetstream.ErrStreamNotFound, context.DeadlineExceeded} {
			if errors.Is(err, notNow) {
				return nil
			}
		}
		return err
	})
}

// dropConsumer deletes a reader's consumer of a region's stream.
func dropConsumer(t testing.TB, w *regiontest.World, from, to string) {
	t.Helper()
	onStream(t, w, from, func(ctx context.Context, js jetstream.JetStream) error {
		return js.DeleteConsumer(ctx, "LOG_"+from, to+"-session")
	})
}

func deleteStream(t testing.TB, w *regiontest.World, name string) {
	t.Helper()
	onStream(t, w, name, func(ctx context.Context, js jetstream.JetStream) error {
		return js.DeleteStream(ctx, "LOG_"+name)
	})
}

// purgeStream empties a region's stream.
func purgeStream(t testing.TB, w *regiontest.World, name string) {
	t.Helper()
	onStream(t, w, name, func(ctx context.Context, js jetstream.JetStream) error {
		s, err := js.Stream(ctx, "LOG_"+name)
		if err != nil {
			return err
		}
		return s.Purge(ctx)
	})
}

// denyPurge makes a region's stream as builds up to 210faf3 have made it.
func denyPurge(t testing.TB, w *regiontest.World, name string) {
	t.Helper()
	onStream(t, w, name, func(ctx context.Context, js jetstream.JetStream) error {
		s, err := js.Stream(ctx, "LOG_"+name)
		if err == nil {
			cfg := s.CachedInfo().Config
			cfg.DenyPurge = true
			_, err = js.UpdateStream(ctx, cfg)
		}
		return err
	})
}

// streamed is how many entries a region's stream has.
func streamed(t testing.TB, w *regiontest.World, name string) (n uint64) {
	t.Helper()
	onStream(t, w, name, func(ctx context.Context, js jetstream.JetStream) error {
		s, err := js.Stream(ctx, "LOG_"+name)
		if err == nil {
			n = s.CachedInfo().State.Msgs
		}
		if errors.Is(err, jetstream.ErrStreamNotFound) { // it is being replaced
			n, err = 1, nil
		}
		return err
	})
	return n
}

// unread is how many entries of a region's stream a reader has not acknowledged; false if it has no
// consumer.
func unread(t testing.TB, w *regiontest.World, from, to string) (entries uint64, ok bool) {
	t.Helper()
	onStream(t, w, from, func(ctx context.Context, js jetstream.JetStream) error {
		c, err := js.Consumer(ctx, "LOG_"+from, to)
		if errors.Is(err, jetstream.ErrConsumerNotFound) || errors.Is(err, jetstream.ErrStreamNotFound) {
			return nil
		}
		if err != nil {
			return err
		}
		info := c.CachedInfo()
		entries, ok = info.NumPending+uint64(info.NumAckPending), true
		return nil
	})
	return entries, ok
}

// streamLeader is the server that leads a region's stream, and Followers the others that
// keep it; "" if nobody leads.
func streamLeader(t testing.TB, w *regiontest.World, name string) (leader string, followers []string) {
	t.Helper()
	onStream(t, w, name, func(ctx context.Context, js jetstream.JetStream) error {
		s, err := js.Stream(ctx, "LOG_"+name)
		if err != nil {
			return nil // nobody responds for it
		}
		cluster := s.CachedInfo().Cluster
		leader = cluster.Leader
		for _, r := range cluster.Replicas {
			followers = append(followers, r.Name)
		}
		return nil
	})
	return leader, followers
}

// streamRange are the sequences that a region's stream has, all of them.
func streamRange(t testing.TB, w *regiontest.World, name string) (first, last uint64) {
	t.Helper()
	onStream(t, w, name, func(ctx context.Context, js jetstream.JetStream) error {
		s, err := js.Stream(ctx, "LOG_"+name)
		if err != nil {
			return err
		}
		state := s.CachedInfo().State
		if state.NumDeleted > 0 || state.Msgs != state.LastSeq-state.FirstSeq+1 {
			return fmt.Errorf("%d messages from %d to %d, %d are missing", state.Msgs, state.FirstSeq, state.LastSeq, state.NumDeleted)
		}
		first, last = state.FirstSeq, state.LastSeq
		return nil
	})
	return first, last
}

// streamBlocks are the files that JetStream keeps a region's stream in, the oldest first.
func streamBlocks(t testing.TB, w *regiontest.World, name string) []string {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(w.Config(name).StoreDir, "jetstream/$G/streams/LOG_"+name+"/msgs/*.blk"))
	if err != nil {
		t.Fatal(err)
	}
	slices.SortFunc(files, func(a, b string) int { return cmp.Or(cmp.Compare(len(a), len(b)), cmp.Compare(a, b)) })
	return files
}

// onStream works on a region's JetStream as an operator would, without a link in between.
func onStream(t testing.TB, w *regiontest.World, name string, do func(context.Context, jetstream.JetStream) error) {
	t.Helper()
	conn, err := nats.Connect(w.Topology.Address(name, name, topology.NATS))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	js, err := jetstream.New(conn)
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), regiontest.Timeout)
	defer cancel()
	// A region serves before it has a stream, and a request can time out while a busy region rebuilds that.
	_ = poll.Until(ctx, 50*time.Millisecond, func() (bool, error) {
		attempt, cancel := context.WithTimeout(ctx, 3*time.Second)
		defer cancel()
		err = do(attempt, js)
		return !errors.Is(err, jetstream.ErrStreamNotFound) && !errors.Is(err, context.DeadlineExceeded), nil
	})
	if err != nil {
		t.Fatalf("change the stream of %s: %v", name, err)
	}
}
