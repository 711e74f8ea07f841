package simulation

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"time"

	"github.com/google/uuid"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
	"github.com/pangea-db/pangea/region/store"
	"github.com/pangea-db/pangea/region/writer"
)

// session implements writer.Session.
type session struct {
	disk      *disk
	id        uuid.UUID
	run, cuts int // of the database, when this was connected
	nth       int // of the sessions that were shared; 0 if it was not

	head      store.Head
	begun     int64 // head.Cycle at the start
	positions map[crdt.Origin]region.Progress
	last      uuid.UUID
	moved     string
	doubt     region.Doubt
	till      region.Till
	world     region.World

	// With the database locked:
	writes int     // that the server has not finished
	latest *tables // after the last commit
	closed bool
}

// Acquire implements writer.Store.
func (d *disk) Acquire(ctx context.Context, patience time.Duration) (writer.Session, error) {
	time.Sleep(commitTime)
	s := &session{disk: d, id: uuid.New()}
	limited, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	down := false
	var holder *session
	err := d.wait(limited, func() bool {
		s.run, s.cuts, down = d.run, d.cuts, d.down || d.dead
		if holder = d.holder; holder != nil && (holder.run != d.run || holder.broken() && holder.writes == 0) {
			holder = nil
		}
		if holder == nil && !down {
			d.holder = s
		}
		return holder == nil || down
	})
	switch {
	case err != nil && ctx.Err() != nil:
		return nil, ctx.Err()
	case down:
		return nil, errDown
	case holder != nil && holder.disk == d:
		return nil, fmt.Errorf("%w: the last session holds the lock", region.ErrUnavailable)
	case holder != nil:
		return nil, region.ErrFenced
	}
	s.load()
	return s, nil
}

// load reads the head and the positions, or creates the database.
func (s *session) load() {
	d := s.disk.database
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.tables == nil {
		d.tables = created(d.name, s.id, d.identity)
	}
	t := d.tables
	s.latest = t
	s.head, s.begun, s.positions, s.last, s.doubt, s.world = t.head, t.head.Cycle, maps.Clone(t.positions), t.writer, t.doubt, t.world
	s.till = cmp.Or(t.till, region.Till{Name: t.head.Origin})
	if t.identity != d.identity {
		s.moved = fmt.Sprintf("the log was begun in database %d and this is %d", t.identity, d.identity)
	}
}

// broken reports whether the connection has ended. The caller has locked the database.
func (s *session) broken() bool {
	return s.closed || s.disk.dead || s.disk.run != s.run || s.disk.cuts != s.cuts
}

var errLost = fmt.Errorf("%w: the connection to the database broke", store.ErrUnknownOutcome)

// write runs a transaction. The server finishes it, even if the connection breaks or ctx ends before.
func (s *session) write(ctx context.Context, c *store.Commit, change func(*tables) error) error {
	d := s.disk.database
	broken, ended, result := false, false, error(nil)
	d.change(func() {
		if broken = s.broken(); broken {
			return
		}
		s.writes++
		if c != nil { // whatever becomes of it, partitions are made before
			d.tables = d.tables.clone()
			d.tables.extend(c.Inbox)
			if c.Entry != nil {
				d.tables.extend([]*region.Entry{c.Entry})
			}
		}
	})
	if broken {
		return errLost
	}
	go func() {
		err := d.write(s.run, c, change)
		d.change(func() { s.writes, ended, result = s.writes-1, true, err })
	}()
	err := d.wait(ctx, func() bool { broken = s.broken(); return ended || broken })
	if err != nil || broken || errors.Is(result, errDown) {
		s.Close()
		return errLost
	}
	return result
}

// fence lets only the session write that wrote last, or began after it (I12).
func (s *session) fence(t *tables) error {
	if t.head.Origin != s.head.Origin || t.head.Cycle != s.head.Cycle {
		return region.ErrFenced
	}
	return nil
}

// Commit implements writer.Session.
func (s *session) Commit(ctx context.Context, c *store.Commit) error {
	next := s.head
	next.Floor, next.Cycle = max(next.Floor, c.Floor), next.Cycle+1
	next.Format = max(next.Format, c.Rows.Format)
	if c.Entry != nil {
		next.Head = region.Head{Seq: c.Entry.Seq, Ordinal: c.Entry.LastOrdinal(), Checksum: c.Entry.Checksum}
	}
	change := changes(c.Rows, c.Account)
	err := s.write(ctx, c, func(t *tables) error {
		if err := s.fence(t); err != nil {
			return err
		}
		t.head, t.writer = next, s.id
		maps.Copy(t.positions, c.Positions)
		change(t)
		t.append(c.Inbox...)
		if c.Entry != nil {
			t.append(c.Entry)
		}
		s.latest = t
		return nil
	})
	if err == nil {
		maps.Copy(s.positions, c.Positions)
		s.advance(next)
	}
	return err
}

// Confirm implements writer.Session.
func (s *session) Confirm(ctx context.Context) error {
	return s.Commit(ctx, &store.Commit{Rows: state.NewRows(), Account: &state.Account{}})
}

// BeginEpoch implements writer.Session.
func (s *session) BeginEpoch(ctx context.Context, epoch uint32, doubt region.Doubt) error {
	old := s.head
	if epoch <= old.Origin.Epoch {
		return fmt.Errorf("begin epoch %d: the log is at %d", epoch, old.Origin.Epoch)
	}
	next := store.Head{Origin: crdt.Origin{Region: old.Origin.Region, Epoch: epoch}, Floor: old.Floor, Cycle: old.Cycle + 1, Format: old.Format}
	ended := map[crdt.Origin]region.Progress{}
	if old.Seq > 0 {
		ended[old.Origin] = region.Progress{Stored: old.Seq, Checksum: old.Checksum, Applied: old.Seq, Ordinal: old.Ordinal}
	}
	till := s.till.After(next.Origin)
	err := s.write(ctx, nil, func(t *tables) error {
		if err := s.fence(t); err != nil {
			return err
		}
		t.head, t.writer, t.doubt, t.identity, t.till = next, s.id, doubt, s.disk.identity, till
		maps.Copy(t.positions, ended)
		return nil
	})
	if err == nil {
		maps.Copy(s.positions, ended)
		s.moved, s.doubt, s.till = "", doubt, till
		s.advance(next)
	}
	return err
}

// SetDoubt implements writer.Session.
func (s *session) SetDoubt(ctx context.Context, doubt region.Doubt) error {
	err := s.write(ctx, nil, func(t *tables) error {
		t.doubt = doubt
		if doubt == region.Older {
			t.vote, t.votes = region.Vote{}, 0
		}
		for name, p := range t.peers {
			p.Registered = p.Registered || doubt == region.Older
			t.peers[name] = p
		}
		return s.fence(t)
	})
	if err == nil {
		s.doubt = doubt
	}
	return err
}

// Till implements writer.Session.
func (s *session) Till() region.Till { return s.till }

// SetSure implements writer.Session.
func (s *session) SetSure(ctx context.Context, sure bool) error {
	till := region.Till{Name: s.till.Name, Sure: sure}
	err := s.write(ctx, nil, func(t *tables) error { t.till = till; return s.fence(t) })
	if err == nil {
		s.till = till
	}
	return err
}

// SetWorld implements writer.Session.
func (s *session) SetWorld(ctx context.Context, world region.World) error {
	err := s.write(ctx, nil, func(t *tables) error { t.world = world; return nil })
	if err == nil {
		s.world = world
	}
	return err
}

// Ping implements writer.Session.
func (s *session) Ping(context.Context) error { _, err := s.read(); return err }

func (s *session) read() (*tables, error) {
	t, err := s.disk.read()
	s.disk.mu.Lock()
	defer s.disk.mu.Unlock()
	if s.broken() {
		return nil, errDown
	}
	return t, err
}

// Fill implements writer.Session. It needs the database for what the region does not keep in memory.
func (s *session) Fill(_ context.Context, rows *state.Rows) (err error) {
	s.disk.mu.Lock()
	t := s.latest
	s.disk.mu.Unlock()
	if s.nth == 0 || len(rows.Handle)+len(rows.Once) > 0 {
		t, err = s.read()
	}
	if err == nil {
		t.fill(rows)
	}
	return err
}

// Inbox implements writer.Session.
func (s *session) Inbox(_ context.Context, log crdt.Origin, from uint64, maxBytes int) ([]region.Record, error) {
	t, err := s.read()
	if err != nil {
		return nil, err
	}
	return page(t.after(log, from), maxBytes), nil
}

// Sum implements writer.Session.
func (s *session) Sum(ctx context.Context, log crdt.Origin, seq uint64) (sum region.Checksum, ok bool, err error) {
	e, ok, err := s.Entry(ctx, log, seq)
	if ok {
		sum = e.Checksum
	}
	return sum, ok, err
}

// Entry implements writer.Session.
func (s *session) Entry(_ context.Context, log crdt.Origin, seq uint64) (*region.Entry, bool, error) {
	t, err := s.read()
	if err != nil {
		return nil, false, err
	}
	if found := t.after(log, seq); len(found) > 0 && found[0].Seq == seq {
		return found[0], true, nil
	}
	return nil, false, nil
}

// Wrote implements writer.Session.
func (s *session) Wrote(e *region.Entry, head store.Head) (bool, error) {
	switch {
	case s.head.Origin == e.Origin && s.head.Seq == e.Seq && s.head.Checksum == e.Checksum:
		return true, nil
	case s.moved == "" && s.head.Origin == head.Origin && s.head.Head == head.Head && s.head.Cycle > head.Cycle:
		return false, nil
	}
	return false, store.ErrUnknownOutcome
}

// Share implements writer.Session.
func (s *session) Share() {
	if s.nth == 0 {
		s.disk.sessions++
		s.nth = s.disk.sessions
	}
	s.advance(s.head)
}

// advance moves the head to that of a durable commit, which readers may see.
func (s *session) advance(to store.Head) {
	s.disk.change(func() {
		if s.head = to; s.nth > 0 {
			s.disk.shown = shown{s, s.latest, to.Cycle}
		}
	})
}

// Close implements writer.Session.
func (s *session) Close() { s.disk.change(func() { s.closed = true }) }

// ID, LastWriter, Moved, Doubt, World, Head and Positions implement writer.Session.

func (s *session) ID() uuid.UUID                              { return s.id }
func (s *session) LastWriter() uuid.UUID                      { return s.last }
func (s *session) Moved() string                              { return s.moved }
func (s *session) Doubt() region.Doubt                        { return s.doubt }
func (s *session) World() region.World                        { return s.world }
func (s *session) Head() store.Head                           { return s.head }
func (s *session) Positions() map[crdt.Origin]region.Progress { return s.positions }

// Pins and Pin implement writer.Session. Simulated worlds pin no keys.

func (s *session) Pins() region.Pins { return nil }

func (s *session) Pin(context.Context, []string) (map[string]string, error) { return nil, errDown }
