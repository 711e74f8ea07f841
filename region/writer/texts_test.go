package writer_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/pangea-db/pangea/crdt/text"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
	"github.com/pangea-db/pangea/tests/kit/tier"
)

// Removed characters are deleted after a while, also in texts that are no longer edited, and characters that were typed
// one by one become one row.
func TestTexts_AreCollected(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	r := newTextRig(t, 500*time.Millisecond)
	edit := func(key string, at, remove int, insert string) {
		t.Helper()
		if _, err := r.writer.Do(t.Context(), region.Write{Op: region.SpliceText, Key: key, Text: region.TextArgs{Offset: at, RemoveCount: remove}, Value: insert}); err != nil {
			t.Fatal(err)
		}
	}
	for i := range 50 { // more than are collected at once
		key := fmt.Sprint(i)
		edit(key, 0, 0, "secret")
		for _, char := range "typed" {
			edit(key, region.EndOfText, 0, string(char))
		}
		edit(key, 0, 6, "")
	}
	edit("empty", 0, 0, "secret")
	edit("empty", 0, 6, "")
	db := r.sql(t)
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		typed := number(t, db, "select count(*) from text_run where value = 'typed'")
		if rest := number(t, db, "select count(*) from text_run where value not in ('typed', '', ' ')"); rest > 0 || typed != 50 {
			return fmt.Sprintf("%d of 50 texts are one row, and %d rows are left of what was removed", typed, rest)
		}
		return ""
	})
	edit("empty", 0, 0, "new")
	if n := number(t, db, "select count(*) from text_value where (key, value) in (('empty', 'new'), ('7', 'typed'))"); n != 2 {
		t.Errorf("%d of 2 texts are right", n)
	}
}

// Somebody who locks the table of texts for long, to make an index, delays their collection and nothing else.
func TestTexts_AreNotCollectedWhileTheyAreLocked(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	const round = time.Second
	r := newTextRig(t, round)
	if _, err := r.writer.Do(t.Context(), region.Write{Op: region.SpliceText, Key: "a", Text: region.TextArgs{Offset: region.EndOfText}, Value: "x"}); err != nil {
		t.Fatal(err)
	}
	session := r.lastWriter(t)
	tx, err := r.sql(t).Begin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = tx.Rollback(context.Background()) }()
	if _, err := tx.Exec(t.Context(), "lock table text_run in share mode"); err != nil {
		t.Fatal(err)
	}
	longest := time.Duration(0)
	for begun := time.Now(); time.Since(begun) < 4*round; time.Sleep(50 * time.Millisecond) {
		before := time.Now()
		r.write(t)
		longest = max(longest, time.Since(before))
	}
	if longest > time.Second {
		t.Errorf("a write waited for %s", longest)
	}
	if r.lastWriter(t) != session {
		t.Error("the session was closed")
	}
}

// A reader's connection hangs while it reads a text that a peer has edited. The delivery ends nevertheless, so that the applier
// can try again.
func TestTexts_ADeliveryDoesNotWaitForEverForThem(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	r := newRig(t, nil)
	db := r.sql(t)
	if _, err := db.Exec(t.Context(), "begin; lock table text_run"); err != nil {
		t.Fatal(err)
	}
	eu := newRemote("eu")
	e := eu.entry(nil)
	e.Events = []region.Event{{Kind: region.TextSplice, Key: "k", Splice: &text.Op{N: 1, Insert: "x"}}}
	e.Encode(nil, region.Checksum{})
	limited, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	if err := r.writer.Deliver(limited, eu.log); err == nil || limited.Err() != nil {
		t.Errorf("the delivery ended with %v", err)
	}
	if _, err := db.Exec(t.Context(), "rollback"); err != nil {
		t.Fatal(err)
	}
	deliver(t, r.writer, eu.log...)
}

// Texts that are edited all the time do not keep the writer from collecting others.
func TestTexts_AreAllCollected(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	r := newTextRig(t, time.Second)
	typed := func(key string) {
		t.Helper()
		if _, err := r.writer.Do(t.Context(), region.Write{Op: region.SpliceText, Key: key, Text: region.TextArgs{Offset: region.EndOfText}, Value: "x"}); err != nil {
			t.Fatal(err)
		}
	}
	for range 3 {
		typed("last")
	}
	db := r.sql(t)
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		for i := range 100 { // more than are collected in a second
			typed(fmt.Sprint(i))
		}
		if n := number(t, db, "select count(*) from text_run where key = 'last' and letter > 0"); n > 1 {
			return fmt.Sprintf("the last text has %d rows", n)
		}
		return ""
	})
}

// A space that was removed from an old text is collected like any other character, though it looks like the placeholder
// for a log's last character.
func TestTexts_SpacesAreCollected(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	r := newTextRig(t, 500*time.Millisecond)
	db := r.sql(t)
	for _, w := range []region.Write{{Value: "a b"}, {Text: region.TextArgs{Offset: 1, RemoveCount: 1}}} {
		w.Op, w.Key = region.SpliceText, "k"
		if _, err := r.writer.Do(t.Context(), w); err != nil {
			t.Fatal(err)
		}
		regiontest.Eventually(t, 20*time.Second, func() string {
			if n := number(t, db, "select count(*) from text_run where seen is not null and letter > 0 or removed is not null"); n > 0 {
				return fmt.Sprintf("%d rows are left to collect", n)
			}
			return ""
		})
	}
}
