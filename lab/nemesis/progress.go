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

// pinnedKeyPrefix is the prefix of the keys that are pinned to the region given by -pin. Every write to such a key sets an
// expiry.
const pinnedKeyPrefix = "pinned/"

// withFinalOutage returns a copy of the plan that ends with an outage of one region. If pinKeys is set, some keys are
// also restricted to one of the other regions.
func (p faultPlan) withFinalOutage(regions []string, pinKeys bool) faultPlan {
	r := rand.New(rand.NewPCG(p.load.seed, 3<<32))
	p.load.finalOutageRegion = regions[r.IntN(len(regions))]
	for _, home := range regions {
		leaves := func(s planStep) bool {
			return strings.HasPrefix(s.command, membershipCommandPrefix) && strings.HasSuffix(s.command, " "+home)
		}
		if pinKeys && home != p.load.finalOutageRegion && !slices.ContainsFunc(p.steps, leaves) { // a region with pinned keys cannot be removed
			p.load.pinnedKeysRegion = home
		}
	}
	return p
}

// expiringWrite returns a request that sets two fields of the preferences record at key, and makes the record expire
// after ttl.
func expiringWrite(key string, ttl time.Duration) request.Request {
	r := request.PatchPrefs(key, fmt.Appendf(nil, `{"a":1,"f%d":1}`, rand.N(100)))
	r.Expires = time.Now().Add(ttl).Format(time.RFC3339Nano)
	return r
}

// writePinnedKeys keeps writing short-lived records under pinnedKeyPrefix to home, the only region that stores them, until ctx
// ends.
func writePinnedKeys(ctx context.Context, home *client.Client) {
	for chaos.Sleep(ctx, 100*time.Millisecond) == nil {
		_, _ = home.Call(expiringWrite(fmt.Sprint(pinnedKeyPrefix, rand.N(8)), rand.N(1500*time.Millisecond))) // errors are expected during faults
	}
}

// checkGCDuringOutage kills one region of a healthy cluster, and checks that the other regions still purge the rows of
// erased, deleted and expired records. It then restarts the region.
func checkGCDuringOutage(ctx context.Context, w *experiment.World, l loadConfig) error {
	serving := w.Topology.Peers(l.finalOutageRegion)
	if w.Regions[l.finalOutageRegion] == nil || len(serving) == 0 {
		return nil // there is no such region, or the plan has removed it
	}
	at, expired := w.Regions[serving[0]], "absence/expired"
	if l.pinnedKeysRegion != "" {
		at, expired = w.Regions[l.pinnedKeysRegion], pinnedKeyPrefix+"absence"
	}
	// The first use of erasure, deletion or expiry requires all regions to be reachable, so use each before the outage.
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
	kill, err := w.Chaos().Kill([]string{"region-" + l.finalOutageRegion})
	if err != nil {
		return err
	}
	if err := kill.Inject(ctx); err != nil { // continue if the kill fails: the checks below must pass either way
		w.Logf("left out: %s: %v", kill.Name, err)
	}
	err = writeWithRetry(ctx, at, request.Erase([]string{"absence/person/"}, nil), request.Delete("prefs", "absence/wide"), expiringWrite(expired, time.Second))
	if err == nil {
		err = awaitNoRows(ctx, w, serving, "garbage collection goes on while a region is away",
			"select key from prefs where key = any(array['absence/person/prefs', 'absence/wide', $1])", pinnedKeyPrefix+"absence")
	}
	if err != nil {
		return err
	}
	w.Logf("%v have collected their garbage while %s was away", serving, l.finalOutageRegion)
	if err := kill.Heal(ctx); err != nil {
		return audit.GuaranteeViolationf("a region serves again", "%s", err.Error())
	}
	_, err = w.AwaitReplication(ctx)
	return err
}

// writeWithRetry retries each write until the region acknowledges it.
func writeWithRetry(ctx context.Context, at *client.Client, writes ...request.Request) error {
	for _, r := range writes {
		err := awaitOrReportViolation(ctx, "a region that serves accepts writes", func() (string, error) {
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

// awaitExpiredDeleted waits until every region has deleted the records that expired before the given time. It does
// nothing if the plan mixes builds or skews a clock, because deletion may then take longer.
func awaitExpiredDeleted(ctx context.Context, w *experiment.World, p faultPlan, before time.Time) error {
	if p.hasCommand("skew") || p.hasCommand("swap") {
		return nil
	}
	return awaitNoRows(ctx, w, w.Topology.RegionNames(), "an expired record loses its rows",
		"select key from life where part = 'expires' and value <= $1 union all select key from prefs where starts_with(key, $2)",
		string(region.ExpiryAt(before)), pinnedKeyPrefix)
}

// awaitNoRows waits until query returns no rows in any of regions. A timeout violates the named guarantee.
func awaitNoRows(ctx context.Context, w *experiment.World, regions []string, guarantee, query string, args ...any) error {
	for _, name := range regions {
		db, err := w.Databases.OpenDatabase(name)
		if err != nil {
			return err
		}
		var left string
		err = experiment.PollUntil(ctx, cleanupTimeout, 250*time.Millisecond, func() (bool, error) {
			err := db.QueryRowContext(ctx, "select coalesce(string_agg(distinct key, ', '), '') from ("+query+") found", args...).Scan(&left)
			return left == "", err
		})
		if db.Close(); errors.Is(err, context.DeadlineExceeded) && ctx.Err() == nil {
			return audit.GuaranteeViolationf(guarantee, "after %v %s has rows of %.300s", cleanupTimeout, name, left)
		}
		if err != nil {
			return fmt.Errorf("search the tables of %s: %w", name, err)
		}
	}
	return nil
}
