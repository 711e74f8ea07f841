package store_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
	"github.com/pangea-db/pangea/region/store"
)

// storeNewKeys looks up idempotency keys, stores those that are new, and returns their number.
func storeNewKeys(t *testing.T, session *store.Session, keys ...string) int {
	t.Helper()
	added, err := tryToStoreNewKeys(t, session, keys...)
	if err != nil {
		t.Fatal(err)
	}
	return added
}

func tryToStoreNewKeys(t *testing.T, session *store.Session, keys ...string) (added int, err error) {
	rows := state.NewRows()
	for _, key := range keys {
		rows.AddWriteReads(&region.Write{Op: region.IncrCounter, Key: "a", Idempotency: region.Idempotency{Key: key}})
	}
	if err := session.LoadReadSet(t.Context(), rows); err != nil {
		return 0, err
	}
	for _, cell := range rows.Idempotency {
		if !cell.Old.KeyAlreadyUsed() {
			cell.New.Result.Outcome, added = region.Done, added+1
		}
	}
	return added, session.Commit(t.Context(), &store.Commit{Rows: rows, LedgerDelta: &state.LedgerDelta{}})
}

// skewedKey returns a UUIDv7 of a client whose clock is ahead by skew.
func skewedKey(skew time.Duration) string {
	millis := time.Now().Add(skew).UnixMilli()
	return fmt.Sprintf("%08x-%04x%s", millis>>16, millis&0xffff, request.NewIdempotencyKey()[13:])
}

// Each key is new once, whatever the client's clock shows, and whether or not the window has moved since.
func TestIdempotencyKeys_AreFoundAgain(t *testing.T) {
	t.Parallel()
	dsn := database(t)
	_, session := openAt(t, dsn, 0)
	var all []string
	add := func(keys ...string) {
		t.Helper()
		if n := storeNewKeys(t, session, keys...); n != len(keys) {
			t.Fatalf("%d of %d keys were new", n, len(keys))
		}
		all = append(all, keys...)
		if n := storeNewKeys(t, session, all...); n != 0 {
			t.Fatalf("%d of %d stored keys were taken for new", n, len(all))
		}
	}
	addWithSkewedClocks := func() {
		t.Helper()
		for _, skew := range []time.Duration{0, -time.Hour, -time.Second, 0, time.Second, time.Hour, 0} {
			add(skewedKey(skew))
		}
		add(fmt.Sprint("order-", len(all)))
	}
	addWithSkewedClocks()

	session.Close()
	_, session = openAt(t, dsn, 0)
	addWithSkewedClocks()

	many := make([]string, store.MaxKeysInWindow)
	for i := range many {
		many[i] = skewedKey(2 * time.Second) // These follow the earlier keys of the window.
	}
	add(many...)
	add(skewedKey(3 * time.Second))
	if n := session.KeysInWindow(); n != 1 {
		t.Errorf("the window has %d keys, want a new window with the last key", n)
	}
}

func TestIdempotencyKeys_InsertedByHandAreFoundAfterOneFailure(t *testing.T) {
	t.Parallel()
	dsn := database(t)
	_, session := openAt(t, dsn, 0)
	storeNewKeys(t, session, request.NewIdempotencyKey())
	key := request.NewIdempotencyKey()
	exec(t, dsn, "insert into idempotency values ($1, $2, 1, '', '', '', 0)", key, make([]byte, len(region.Checksum{})))
	if _, err := tryToStoreNewKeys(t, session, key); err == nil {
		t.Fatal("the key was looked up, or stored twice")
	}
	if n := storeNewKeys(t, session, key); n != 0 {
		t.Error("the key was taken for new again")
	}
}

// In WIN1252, the euro sign comes before the accented letters. In UTF-8 it comes after them.
func TestIdempotencyKeys_AreLookedUpIfTheirOrderDependsOnTheEncoding(t *testing.T) {
	t.Parallel()
	dsn, batch := database(t), request.NewIdempotencyKey()
	_, session := openAt(t, dsn, 0)
	storeNewKeys(t, session, batch+"/é")
	session.Close()
	_, session = openAt(t, dsn, 0)
	if storeNewKeys(t, session, batch+"/€"); session.KeysInWindow() != 0 {
		t.Error("the window begins after a key that is not ASCII")
	}
}
