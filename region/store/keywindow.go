package store

import (
	"fmt"
	"hash/maphash"
	"strings"
	"time"
	"unicode"

	"github.com/jackc/pgx/v5"
)

const (
	// keyWindowMargin is how far the time in a UUIDv7 may be from the region's clock when a keyWindow opens.
	keyWindowMargin = time.Minute
	// A keyWindow is replaced after keyWindowLifetime, or once it holds maxKeysInWindow.
	keyWindowLifetime, maxKeysInWindow = keyWindowMargin / 2, 1 << 15
)

// keyWindow is a range of idempotency keys in which the session knows every stored key, so that a new one needs no
// query. The range was empty when the window opened, and only the session inserts keys (I12). It lies where the next
// UUIDv7 keys will be. Clocks only choose the range, so a wrong one costs queries and nothing else.
//
// The zero keyWindow contains no key.
type keyWindow struct {
	after, before string // the exclusive bounds, in the bytewise order of the column
	expiresAt     time.Time
	seed          maphash.Seed
	inserted      map[uint64]struct{} // the hashes of the keys that a commit may have stored since
}

func (w *keyWindow) contains(key string) bool { return w.after < key && key < w.before }

// knownAbsent reports whether key is certainly not stored.
func (w *keyWindow) knownAbsent(key string) bool {
	if !w.contains(key) {
		return false
	}
	_, found := w.inserted[maphash.String(w.seed, key)]
	return !found
}

// add records a key that the next commit inserts.
func (w *keyWindow) add(key string) {
	if w.contains(key) {
		w.inserted[maphash.String(w.seed, key)] = struct{}{}
	}
}

// queueRenewalIfDue queues a query that moves the window beyond the keys that are stored.
func (w *keyWindow) queueRenewalIfDue(b *pgx.Batch, now time.Time) {
	if now.Before(w.expiresAt) && len(w.inserted) < maxKeysInWindow {
		return
	}
	next := keyWindow{
		before: uuidV7Prefix(now.Add(keyWindowMargin)), expiresAt: now.Add(keyWindowLifetime),
		seed: maphash.MakeSeed(), inserted: map[uint64]struct{}{},
	}
	b.Queue("select coalesce((select key from idempotency where key > $1 and key < $2 order by key desc limit 1), $1)",
		uuidV7Prefix(now.Add(-keyWindowMargin)), next.before).QueryRow(func(row pgx.Row) error {
		if err := row.Scan(&next.after); err != nil {
			return err
		}
		if strings.ContainsFunc(next.after, func(r rune) bool { return r > unicode.MaxASCII }) {
			next.after = next.before // A database in a legacy encoding orders such keys differently.
		}
		*w = next
		return nil
	})
}

// uuidV7Prefix returns the beginning of each UUIDv7 that is generated at t.
func uuidV7Prefix(t time.Time) string {
	return fmt.Sprintf("%08x-%04x", t.UnixMilli()>>16, t.UnixMilli()&0xffff)
}
