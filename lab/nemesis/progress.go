package nemesis

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/pangea-db/pangea/chaos"
	"github.com/pangea-db/pangea/gen/audit"
	"github.com/pangea-db/pangea/gen/client"
	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/lab/experiment"
	"github.com/pangea-db/pangea/region"
)

// pinPrefix is the prefix of the keys that are pinned to the region given by -pin. Every write to such a key sets an
// expiry.
const pinPrefix = "pinned/"

// withAbsence returns a copy of the plan in which one region is down for a while after the faults. If pin is true,
// pinPrefix is pinned to another region.
func (p plan) withAbsence(regions []string, pin bool) plan {
	r := rand.New(rand.NewPCG(p.load.seed, 3<<32))
	p.load.absentRegion = regions[r.IntN(len(regions))]
	for _, home := range regions {
		leaves := func(s step) bool {
			return strings.HasPrefix(s.command, worldPrefix) && strings.HasSuffix(s.command, " "+home)
		}
		if pin && home != p.load.absentRegion && !slices.ContainsFunc(p.steps, leaves) { // a region with pinned keys cannot be removed
			p.load.pinHome = home
		}
	}
	return p
}

// expiringWrite returns a request that writes two fields of the prefs at key and lets the record expire after ttl.
func expiringWrite(key string, ttl time.Duration) request.Request {
	r := request.PatchPrefs(key, fmt.Appendf(nil, `{"a":1,"f%d":1}`, rand.N(100)))
	r.Expires = time.Now().Add(ttl).Format(time.RFC3339Nano)
	return r
}

// writePinned writes pinned records that soon expire, until ctx ends.
func writePinned(ctx context.Context, home *client.Client) {
	for chaos.Sleep(ctx, 100*time.Millisecond) == nil {
		_, _ = home.Call(expiringWrite(fmt.Sprint(pinPrefix, rand.N(8)), rand.N(1500*time.Millisecond))) // errors are expected during faults
	}
}

// checkGCDuringOutage kills one region of a healthy world, checks that the others still collect the garbage that does
// not depend on it, and restarts it.
func checkGCDuringOutage(ctx context.Context, w *experiment.World, l load) error {
	serving := w.Topology.Peers(l.absentRegion)
	if w.Regions[l.absentRegion] == nil || len(serving) == 0 {
		return nil // there is no such region, or the plan has removed it
	}
	at, expired := w.Regions[serving[0]], "absence/expired"
	if l.pinHome != "" {
		at, expired = w.Regions[l.pinHome], pinPrefix+"absence"
	}
	// A region's first erasure, deletion and expiry need all regions.
	writes := []request.Request{
		request.Erase(nil, []string{"absence/nobody"}), request.Delete("prefs", "absence/nothing"), expiringWrite(expired, 0),
		request.PatchPrefs("absence/person/prefs", []byte(`{"a":1}`)),
	}
	for patch := range 5 {
		var fields []string
		for i := range 1000 {
			fields = append(fields, fmt.Sprintf(`"%d-%d":1`, patch, i))
		}
		writes = append(writes, request.PatchPrefs("absence/wide", []byte("{"+strings.Join(fields, ",")+"}")))
	}
	if err := writeWithRetry(ctx, at, writes...); err != nil {
		return err
	}
	if _, err := w.AwaitReplication(ctx); err != nil {
		return err
	}
	kill, err := w.Chaos().Kill([]string{"region-" + l.absentRegion})
	if err != nil {
		return err
	}
	if err := kill.Inject(ctx); err != nil { // skip a failed fault, as scenarios do; the checks below must pass either way
		w.Logf("left out: %s: %v", kill.Name, err)
	}
	err = writeWithRetry(ctx, at, request.Erase([]string{"absence/person/"}, nil), request.Delete("prefs", "absence/wide"), expiringWrite(expired, time.Second))
	if err == nil {
		err = awaitNoRows(ctx, w, serving, "garbage collection goes on while a region is away",
			"select key from prefs where key = any(array['absence/person/prefs', 'absence/wide', $1])", pinPrefix+"absence")
	}
	if err != nil {
		return err
	}
	w.Logf("%v have collected their garbage while %s was away", serving, l.absentRegion)
	if err := kill.Heal(ctx); err != nil {
		return audit.Brokenf("a region serves again", "%s", err.Error())
	}
	_, err = w.AwaitReplication(ctx)
	return err
}

// writeWithRetry retries each write until the region acknowledges it.
func writeWithRetry(ctx context.Context, at *client.Client, writes ...request.Request) error {
	for _, r := range writes {
		err := awaitOrFail(ctx, "a region that serves accepts writes", func() (string, error) {
			if _, err := at.Call(r); err != nil && !errors.Is(err, request.Reason("absent")) {
				return fmt.Sprintf("%s %s: %v", r.Method, r.Path, err), nil
			}
			return "", nil
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// awaitExpiredDeleted waits until no region has a pinned record, or a record that expired before the given time. It
// skips plans with another build or with clock skew, which may delay the deletion by the size of the skew.
func awaitExpiredDeleted(ctx context.Context, w *experiment.World, p plan, before time.Time) error {
	if p.hasVerb("skew") || p.hasVerb("swap") {
		return nil
	}
	return awaitNoRows(ctx, w, w.Topology.Names(), "an expired record loses its rows",
		"select key from life where part = 'expires' and value <= $1 union all select key from prefs where starts_with(key, $2)",
		string(region.ExpiryAt(before)), pinPrefix)
}

// awaitNoRows waits until query returns no keys in any of regions. After cleanupTimeout it reports promise as broken.
func awaitNoRows(ctx context.Context, w *experiment.World, regions []string, promise, query string, args ...any) error {
	for _, name := range regions {
		db, err := w.Databases.Database(name)
		if err != nil {
			return err
		}
		var left string
		err = experiment.PollUntil(ctx, cleanupTimeout, 250*time.Millisecond, func() (bool, error) {
			err := db.QueryRowContext(ctx, "select coalesce(string_agg(distinct key, ', '), '') from ("+query+") found", args...).Scan(&left)
			return left == "", err
		})
		if db.Close(); errors.Is(err, context.DeadlineExceeded) && ctx.Err() == nil {
			return audit.Brokenf(promise, "after %v %s has rows of %.300s", cleanupTimeout, name, left)
		}
		if err != nil {
			return fmt.Errorf("search the tables of %s: %w", name, err)
		}
	}
	return nil
}
