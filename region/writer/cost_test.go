package writer_test

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/region"
)

// The fixed cost of a commit limits a region with few clients. Raise these numbers only after measuring the effect.
//
// This test must not be parallel, because it counts the allocations of the whole process.
func TestDo_CostOfASmallCommit(t *testing.T) {
	r, wire := newCountingRig(t)
	keys := 0
	numbered := func() string { keys++; return fmt.Sprint("key", keys) }
	idempotent := func(n int, newKey func() string) func() []region.Write {
		return func() (writes []region.Write) {
			for range n {
				writes = append(writes, region.Write{Op: region.IncrCounter, Key: "a", Amount: 1, Idempotency: region.Idempotency{Key: newKey()}})
			}
			return writes
		}
	}
	only := func(w region.Write) func() []region.Write { return func() []region.Write { return []region.Write{w} } }
	for _, test := range []struct {
		name   string
		writes func() []region.Write
		want   commitCost
	}{
		// The statements write the log head, the row, the ledger and the entry.
		{"an increment", only(incr("a")), commitCost{statements: 4, roundTrips: 1, allocations: 93}},
		{"a profile", only(region.Write{Op: region.PutProfile, Key: "a", Value: "1"}), commitCost{statements: 4, roundTrips: 1, allocations: 92}},
		// One more statement stores the idempotency keys, and a query before the commit looks them up.
		{"one idempotency key", idempotent(1, numbered), commitCost{statements: 6, roundTrips: 2, allocations: 138}},
		{"ten idempotency keys", idempotent(10, numbered), commitCost{statements: 6, roundTrips: 2, allocations: 235}},
		// The clients' keys need no query, because they are known to be new.
		{"a UUIDv7", idempotent(1, request.NewIdempotencyKey), commitCost{statements: 5, roundTrips: 1, allocations: 105}},
	} {
		t.Run(test.name, func(t *testing.T) {
			got := measureCommits(t, r, wire, test.writes)
			t.Logf("%+v", got)
			if got.statements != test.want.statements || got.roundTrips != test.want.roundTrips || got.allocations > test.want.allocations {
				t.Errorf("a commit costs %+v, want %+v or fewer allocations", got, test.want)
			}
		})
	}
}

type commitCost struct{ statements, roundTrips, allocations uint64 }

// measureCommits returns the median traffic of many commits, which ignores the writer's ticks and the first use of each
// statement. Of the allocations it returns the minimum, because sync.Pool drops items at random under the race detector.
func measureCommits(t *testing.T, r *rig, wire *wireCounter, next func() []region.Write) commitCost {
	t.Helper()
	const commits = 61
	var statements, roundTrips, allocations []uint64
	var before, after runtime.MemStats
	for range commits {
		writes := next()
		runtime.ReadMemStats(&before)
		err := doWrites(t.Context(), r, writes)
		runtime.ReadMemStats(&after)
		fatal(t, err)
		statements, roundTrips = append(statements, wire.statements.Swap(0)), append(roundTrips, wire.roundTrips.Swap(0))
		allocations = append(allocations, after.Mallocs-before.Mallocs)
	}
	slices.Sort(statements)
	slices.Sort(roundTrips)
	return commitCost{statements[commits/2], roundTrips[commits/2], slices.Min(allocations)}
}

func doWrites(ctx context.Context, r *rig, writes []region.Write) error {
	if len(writes) == 1 {
		_, err := r.writer.Do(ctx, writes[0])
		return err
	}
	_, errs := r.writer.DoAll(ctx, writes)
	return errors.Join(errs...)
}

// wireCounter counts the messages that clients send to Postgres. It allocates nothing for a message.
type wireCounter struct{ statements, roundTrips atomic.Uint64 }

// newCountingRig starts a writer whose connections pass through a wireCounter.
func newCountingRig(t *testing.T) (*rig, *wireCounter) {
	t.Helper()
	r, counter := &rig{dsn: newDatabase(t)}, &wireCounter{}
	network, address := pgconn.NetworkAddress(r.address(t, r.dsn))
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	fatal(t, err)
	var forwarding sync.WaitGroup
	forwarding.Go(func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			forwarding.Go(func() {
				defer client.Close()
				if server, err := net.Dial(network, address); err == nil {
					forwarding.Go(func() { counter.forward(client, server) })
					_, _ = io.Copy(client, server)
				}
			})
		}
	})
	t.Cleanup(func() {
		_ = listener.Close()
		forwarding.Wait()
	})
	r.store, r.tracker, r.writer = r.open(t, fmt.Sprintf("%s host=127.0.0.1 port=%d", r.dsn, listener.Addr().(*net.TCPAddr).Port), nil)
	r.run(t, r.writer)
	r.waitVerified(t)
	return r, counter
}

// forward copies the client's messages to the server. Each but the first has a type byte before its length.
func (c *wireCounter) forward(client, server net.Conn) {
	defer server.Close()
	const execute, synchronize, simpleQuery = 'E', 'S', 'Q'
	message := make([]byte, 1<<20)
	for start := 1; ; start = 0 {
		if _, err := io.ReadFull(client, message[start:5]); err != nil {
			return
		}
		end := 1 + binary.BigEndian.Uint32(message[1:])
		if _, err := io.ReadFull(client, message[5:end]); err != nil {
			return
		}
		if message[0] == execute || message[0] == simpleQuery {
			c.statements.Add(1)
		}
		if message[0] == synchronize || message[0] == simpleQuery {
			c.roundTrips.Add(1)
		}
		if _, err := server.Write(message[start:end]); err != nil {
			return
		}
	}
}
