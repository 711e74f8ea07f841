package writer_test

import (
	"context"
	"errors"
	"testing"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
	"github.com/pangea-db/pangea/tests/kit/tier"
)

// A table that somebody locks for long keeps a new log out; the rest goes on in the same
// session, and so does the new log once the lock is gone.
func TestDeliver_WhileATableIsLocked(t *testing.T) {
	tier.Full(t)
	r := newRig(t, nil)
	r.write(t)
	session := r.lastWriter(t)
	tx, err := r.sql(t).Begin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = tx.Rollback(context.Background()) }()
	if _, err := tx.Exec(t.Context(), "lock table entry in share update exclusive mode"); err != nil {
		t.Fatal(err)
	}
	eu := newRemote("eu")
	for range 2 {
		eu.entry(nil)
	}
	if err := r.writer.Deliver(t.Context(), eu.log); err == nil || errors.Is(err, region.ErrFork) {
		t.Errorf("delivered: %v", err)
	}
	r.write(t)
	if err := tx.Rollback(t.Context()); err != nil {
		t.Fatal(err)
	}
	deliver(t, r.writer, eu.log...)
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		if v := r.tracker.Vector().String(); v != "eu=2,us=2" {
			return "applied " + v
		}
		return ""
	})
	r.write(t)
	if r.lastWriter(t) != session {
		t.Error("the session was closed")
	}
}

// Nor does it end the session, and with it local writes, that what waits in a locked log
// cannot be read.
func TestDeliver_WhileALogThatWaitsIsLocked(t *testing.T) {
	tier.Full(t)
	r := newRig(t, nil)
	r.write(t)
	session := r.lastWriter(t)
	eu, ap := newRemote("eu"), newRemote("ap")
	first := ap.entry(nil)
	deliver(t, r.writer, eu.entry(crdt.Vector{ap.origin: 1}))
	tx, err := r.sql(t).Begin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = tx.Rollback(context.Background()) }()
	if _, err := tx.Exec(t.Context(), "lock table entry_eu in access exclusive mode"); err != nil {
		t.Fatal(err)
	}
	if err := r.writer.Deliver(t.Context(), []*region.Entry{eu.entry(crdt.Vector{ap.origin: 1})}); err == nil {
		t.Error("delivered to a table that is locked")
	}
	r.write(t)
	if err := tx.Rollback(t.Context()); err != nil {
		t.Fatal(err)
	}
	deliver(t, r.writer, eu.log[1])
	deliver(t, r.writer, first)
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		if v := r.tracker.Vector().String(); v != "ap=1,eu=2,us=2" {
			return "applied " + v
		}
		return ""
	})
	if r.lastWriter(t) != session {
		t.Error("the session was closed")
	}
}
