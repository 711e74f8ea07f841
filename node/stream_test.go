package node_test

import (
	"context"
	"fmt"
	"log/slog"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pangea-db/pangea/chaos/links"
	"github.com/pangea-db/pangea/node"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/recovery"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/tests/kit/logtest"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// mediumStream makes JetStream use blocks of 4 MiB.
const mediumStream = 30 << 20

// bigWrites is how many writes, of 60 KiB each, ap lacks: more than two blocks. They come
// in bigEntries at least.
const bigWrites, bigEntries = 180, bigWrites * 60 << 10 / region.MaxEntryBytes

// bigBatch is how many of those writes one request has. They make an entry, or two.
const bigBatch = bigWrites / 10

// standstill is how long a region that is not concerned may wait: its reader asks for
// the log each 500 ms, by way of the stream or without.
const standstill = 5 * time.Second

// harm is done to the stream of us, and the cause is what us calls it; "" if the stream goes on, and peers read from /log what it lacks.
type harm struct {
	name  string
	do    func(*testing.T, *regiontest.World)
	cause string
}

// The stream of us is harmed while us is stopped, and ap lacks most of what was in it.
// Whatever the harm, ap completes and no other region waits; one line and one metric
// report it, and nothing shows that ap lacks nothing while it does.
func TestStream_HarmedWhileStopped(t *testing.T) {
	t.Parallel()
	s := newStreamWorld(t, mediumStream)
	for _, h := range []harm{
		{"directory deleted", deleteDirectory, "absent"},
		{"blocks deleted", func(t *testing.T, w *regiontest.World) { removeAll(t, streamBlocks(t, w, "us")...) }, "emptied"},
		{"end cut off", harmBlock(last, func(b []byte) []byte { return b[:len(b)/2] }), "damaged"},
		{"bit flipped at end", harmBlock(last, flip), "damaged"},
		{"rolled back", rollBack, "rolled_back"},
		{"bit flipped within", harmBlock(within, flip), "damaged"},
	} {
		s.suffer(t, h, func(t *testing.T) {
			s.putBigValueIntoLastBlock(t)
			s.w.Stop(t, "us")
			h.do(t, s.w)
			s.w.HealAll(t)
			s.startWithSameEpoch(t)
			s.watch(t, 4*time.Second)
		})
	}
}

// The same under a running us, which ap reads again only later.
func TestStream_HarmedWhileRunning(t *testing.T) {
	t.Parallel()
	s := newStreamWorld(t, mediumStream)
	for _, h := range []harm{
		{"purged", func(t *testing.T, w *regiontest.World) { purgeStream(t, w, "us") }, ""},
		{"deleted", func(t *testing.T, w *regiontest.World) { deleteStream(t, w, "us") }, "absent"},
		{"directory deleted", deleteDirectory, "damaged"},
		{"bit flipped within", harmBlock(within, flip), "damaged"},
	} {
		s.suffer(t, h, func(t *testing.T) {
			s.watch(t, 12*time.Second) // JetStream keeps what it has read for 10 s
			h.do(t, s.w)
			s.watch(t, 4*time.Second)
			s.w.HealAll(t)
			s.watch(t, 4*time.Second)
		})
	}
}

// The stream of us is too small for what ap lacks. That is no flaw: ap reads what went
// from it at /log, and us does not say a word.
func TestStream_FullWhileAPeerIsAway(t *testing.T) {
	t.Parallel()
	s := newStreamWorld(t, 4*region.MaxEntryBytes)
	stop := s.leaveBehind(t)
	s.watch(t, 6*time.Second) // longer than between two checks
	s.w.HealAll(t)
	s.watch(t, 4*time.Second)
	stop()
	s.w.WaitConverged(t)
	s.ledger.check(t, s.w)
	if n := metric(t, s.w, "ap", `pangea_applier_log_read_entries_total{peer="us"}`); n < bigEntries/2 {
		t.Errorf("ap has read %v entries of us at /log", n)
	}
	if lines := ownLines(s.journal); len(lines) > 0 {
		t.Errorf("us says:\n%s", strings.Join(lines, "\n"))
	}
}

// streamWorld is one whose us logs to a journal what happens to its stream.
type streamWorld struct {
	w       *regiontest.World
	ledger  *clientLedger
	journal *logtest.Log
	writes  sync.RWMutex // Each write of a client holds it for reading, so locking it suspends the clients.
}

func newStreamWorld(t *testing.T, streamBytes int64) *streamWorld {
	s := &streamWorld{journal: &logtest.Log{}, ledger: newClientLedger()}
	s.w = regiontest.New(t, regiontest.Options{AdjustConfig: func(c *node.Config) {
		limit(c, func(r *topology.Retention) { r.MaxStreamBytes = streamBytes })
		if c.Region == "us" {
			c.Logger = slog.New(slog.NewTextHandler(s.journal, &slog.HandlerOptions{Level: slog.LevelWarn}))
		}
	}})
	streamRange(t, s.w, "us") // waits until there is one
	return s
}

// leaveBehind cuts ap off from us, which then writes much, and notes that eu has it.
// Everybody writes a little all the time, until stop.
func (s *streamWorld) leaveBehind(t *testing.T) (stop func()) {
	t.Helper()
	var clients []func(context.Context)
	for _, name := range s.w.RegionNames() {
		clients = append(clients, func(ctx context.Context) {
			every(ctx, 50*time.Millisecond, func() {
				s.writes.RLock()
				defer s.writes.RUnlock()
				s.ledger.send(t, s.w, name, incr("a"))
			})
		})
	}
	stop = background(t, clients...)
	regiontest.Eventually(t, regiontest.Timeout, func() string { return beyond(t, s.w, 50) })
	s.w.CutLink(t, "us", "ap", links.BothWays, links.Refuse)
	s.writeBigValues(t, bigWrites)
	return stop
}

// writeBigValues writes count values in us, and waits until us has noted that eu has them.
func (s *streamWorld) writeBigValues(t *testing.T, count int) {
	t.Helper()
	line := `{"op":"profile.put","key":"big%d","value":"` + strings.Repeat("x", 60<<10) + `"}` + "\n"
	for from := 0; from < count; from += bigBatch {
		var lines strings.Builder
		for i := range bigBatch {
			fmt.Fprintf(&lines, line, from+i)
		}
		s.w.RetryBatch(t, "us", lines.String())
	}
	head := s.w.Status(t, "us").Head.Seq
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		noted := s.w.QueryInt(t, "us", `select coalesce(substring(stored from 'us=(\d+)')::bigint, 0) from peer where region = 'eu'`)
		if uint64(noted) < head {
			return fmt.Sprintf("us has noted that eu has %d of %d entries", noted, head)
		}
		return ""
	})
}

// putBigValueIntoLastBlock writes more if the stream's last block is almost empty, or so full that small writes could
// begin another. A harm to that block then hits a value, and not the header of a message.
func (s *streamWorld) putBigValueIntoLastBlock(t *testing.T) {
	t.Helper()
	const blockBytes, margin = 4 << 20, 512 << 10
	for range 5 {
		block, err := os.Stat(last(streamBlocks(t, s.w, "us")))
		if err != nil {
			t.Fatal(err)
		}
		if margin < block.Size() && block.Size() < blockBytes-margin {
			return
		}
		s.writeBigValues(t, bigBatch)
	}
	t.Fatal("the last block stays almost empty or full; have JetStream's blocks another size?")
}

// startWithSameEpoch starts us, and suspends the clients until both peers have confirmed its log. If a peer needed over
// 5 s for that, a write would begin a new epoch, whose stream replaces the harmed one.
func (s *streamWorld) startWithSameEpoch(t *testing.T) {
	t.Helper()
	s.writes.Lock()
	defer s.writes.Unlock()
	s.w.Start(t, "us")
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		if state := s.w.Status(t, "us").Recovery.LogState; state != string(recovery.Verified) {
			return "the log of us is " + state
		}
		return ""
	})
}

// suffer leaves ap behind, goes through a harm, and checks that all is well again and what
// us logged about it. What follows a failure would show nothing.
func (s *streamWorld) suffer(t *testing.T, h harm, through func(*testing.T)) {
	rebuilds := `pangea_shipper_rebuilds_total{cause="` + h.cause + `"}`
	ok := t.Run(h.name, func(t *testing.T) {
		s.journal.Clear()
		stop := s.leaveBehind(t)
		since, before := s.w.Status(t, "us").StartedAt, metric(t, s.w, "us", rebuilds)
		through(t)
		if s.w.Status(t, "us").StartedAt != since {
			before = 0 // it counts from its start
		}
		// JetStream does not respond to a publish that it cannot store, so the rebuild may follow a timeout of 10 s.
		regiontest.Eventually(t, regiontest.Timeout, func() string {
			if h.cause != "" && metric(t, s.w, "us", rebuilds) == before {
				return "us has not rebuilt its stream with the cause " + h.cause
			}
			return ""
		})
		stop()
		s.w.WaitConverged(t)
		s.ledger.check(t, s.w)
		if h.cause == "" {
			return
		}
		if n := metric(t, s.w, "us", rebuilds) - before; n != 1 {
			t.Errorf("%v streams were rebuilt because they were %s, want 1", n, h.cause)
		}
		if lines := ownLines(s.journal); len(lines) != 1 || !strings.Contains(lines[0], "rebuilding the stream") {
			t.Errorf("us says in %d lines, not 1, what happened:\n%s", len(lines), strings.Join(lines, "\n"))
		} else {
			t.Log(lines[0])
		}
	})
	if !ok {
		t.FailNow()
	}
}

// watch fails the test if eu stands still, or if nats or /status shows that ap
// lacks nothing of us while it does.
func (s *streamWorld) watch(t *testing.T, d time.Duration) {
	t.Helper()
	moved, at := time.Now(), 0.0
	regiontest.Consistently(t, d, func() string {
		if got := metric(t, s.w, "eu", `pangea_log_applied_entries{origin="us"}`); got != at {
			moved, at = time.Now(), got
		}
		if still := time.Since(moved); still > standstill {
			return fmt.Sprintf("eu has stood still for %s at entry %v of us", still, at)
		}
		return s.lie(t)
	})
}

// lie describes what shows no lag of ap while entries are missing there.
func (s *streamWorld) lie(t *testing.T) string {
	head := s.w.Status(t, "us").Head.Seq
	unread, shown := unread(t, s.w, "us", "ap")
	lag := s.w.Status(t, "ap").Lag["us"].Entries
	stored := uint64(metric(t, s.w, "ap", `pangea_log_stored_entries{origin="us"}`))
	const underWay = 100 // entries, whose publishing or report is
	if stored+underWay >= head {
		return ""
	}
	if shown && unread == 0 {
		return fmt.Sprintf("nats shows no lag of ap, which stores %d of %d entries of us", stored, head)
	}
	if lag == 0 {
		return fmt.Sprintf("the status of ap shows no lag, and it stores %d of %d entries of us", stored, head)
	}
	return ""
}

// ownLines are those of a log that are the region's word, and not its NATS server's.
func ownLines(log *logtest.Log) []string {
	return slices.DeleteFunc(log.LinesWith(), func(line string) bool { return strings.Contains(line, "part=nats-server") })
}
