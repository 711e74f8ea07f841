package position

import (
	"context"
	"slices"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// WaitApplied returns once the region has applied v, or ctx's error. It does not wait
// for entries that were lost with the region that wrote them.
func (t *Tracker) WaitApplied(ctx context.Context, v crdt.Vector) error {
	since, wait := time.Now(), t.wait
	if t.Look().mayBeNew(v, since) {
		wait = t.waitPeers
	}
	return wait(ctx, func() bool {
		if t.local == nil || t.local.Applied.Covers(v) {
			return t.local != nil
		}
		view := t.view()
		return t.local.Applied.Covers(view.WithoutLost(v)) && !view.mayBeNew(v, since)
	})
}

// WaitEnd returns once the region writes another log than log, or ctx's error.
func (t *Tracker) WaitEnd(ctx context.Context, log crdt.Origin) error {
	return t.await(ctx, &t.stirred, func() bool { return t.local != nil && t.local.Origin != log })
}

// WaitStored returns once a registered peer has v in its database, or all of them have, or ctx's
// error. If the region has peers and none is registered, it waits for one.
func (t *Tracker) WaitStored(ctx context.Context, v crdt.Vector, all bool) error {
	return t.waitStored(ctx, v, all, func(View, *peer) bool { return true })
}

// WaitConfirmed is WaitStored for a decision about a handle: peers with another world do not count.
func (t *Tracker) WaitConfirmed(ctx context.Context, v crdt.Vector, all bool) error {
	return t.waitStored(ctx, v, all, View.agrees)
}

func (t *Tracker) waitStored(ctx context.Context, v crdt.Vector, all bool, counts func(View, *peer) bool) error {
	wait := t.waitPeers
	if t.Look().reportedAtOnce(v) {
		wait = t.wait
	}
	return wait(ctx, func() bool {
		view, have, registered := t.view(), 0, 0
		for _, p := range t.peers {
			if p.registered {
				registered++
				if counts(view, p) && view.stores(p, v) {
					have++
				}
			}
		}
		return len(t.peers) == 0 || have > 0 && (!all || have == registered)
	})
}

// WaitAmong returns once enough regions that count store v, or ctx's error.
func (t *Tracker) WaitAmong(ctx context.Context, v crdt.Vector, counts func(*region.Report) bool, enough func(func(name string) bool) bool) error {
	return t.wait(ctx, func() bool {
		return t.local != nil && enough(func(name string) bool {
			if name == t.self {
				return t.local.Stored.Covers(v)
			}
			p := t.peer(name)
			return p != nil && counts(&p.report) && t.view().stores(p, v)
		})
	})
}

// WaitAppliedBy returns once the peers among regions have applied v or are Absent, or ctx's error.
func (t *Tracker) WaitAppliedBy(ctx context.Context, v crdt.Vector, regions []string) error {
	return t.wait(ctx, func() bool {
		return !slices.ContainsFunc(t.peers, func(p *peer) bool {
			return slices.Contains(regions, p.name) && !p.applied.Covers(v) && t.view().silent(p) < Absent
		})
	})
}

// waitPeers is wait for what peers report within a second, or at once if they are asked: it asks them.
func (t *Tracker) waitPeers(ctx context.Context, done func() bool) error {
	for every := time.Duration(0); ; every = inquireEvery {
		soon, stop := context.WithTimeout(ctx, every)
		err := t.wait(soon, done)
		stop()
		if err == nil || ctx.Err() != nil {
			return err
		}
		t.RequestReports()
	}
}

// wait blocks until done, which is called with t locked, returns true.
func (t *Tracker) wait(ctx context.Context, done func() bool) error {
	return t.await(ctx, &t.changed, done)
}

// await is wait, and looks again only after news: &t.changed, or &t.stirred for what no position changes.
func (t *Tracker) await(ctx context.Context, news *chan struct{}, done func() bool) error {
	for {
		t.mu.Lock()
		ok, changed := done(), *news
		t.mu.Unlock()
		if ok {
			return nil
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-changed:
		}
	}
}
