package nemesis

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// generateSingleRegionPlan derives a fault plan for a single-region cluster from a random seed. The plan makes a
// database restore race with the first erasures.
//
// Without peers a restore may lose writes, so the load omits unique names and stocks, which cannot tolerate that.
func generateSingleRegionPlan(seed uint64, name string) faultPlan {
	g := &planGenerator{Rand: rand.New(rand.NewPCG(seed, 0)), regions: []string{name}}
	for _, backup := range []time.Duration{g.randomDuration(14*time.Second, 24*time.Second), 0}[:1+g.IntN(2)] {
		for range 1 + g.IntN(2) {
			g.faultedRegions = map[string]bool{}
			g.planTime += g.randomDuration(time.Second, 3*time.Second)
			g.planTime = pickRandom(g, []func(*planGenerator) time.Duration{restartRegion, restartDatabase, func(g *planGenerator) time.Duration { return pauseProcess(g, g.faultDuration()/2) }})(g)
		}
		g.planTime = max(backup, g.planTime+3*time.Second)
		g.addStep(0, "save %s", name)
		g.planTime += g.randomDuration(4*time.Second, 9*time.Second)
		g.addStep(0, "restore %s", name)
	}
	return faultPlan{title: fmt.Sprintf("pangea nemesis -seed %d", seed), steps: g.steps, load: loadConfig{
		seed: seed, rate: 100, keysPerClass: uint64(pickRandom(g, []int{3, 12, 60})), classMix: "counter=30,profile=15,tags=20,prefs=20,text=10", ackMode: "local",
		deletionPercent: 20, expiryPercent: 20, feedWatcherCount: 2, singleRegion: true, pinnedKeysRegion: pickRandom(g, []string{"", name}),
	}}
}

// statusIfReady returns the status of a region that is ready, and the zero value otherwise.
func (o *simulatedOperator) statusIfReady(name string) (s region.Status) {
	if err := o.stockWorkload.regions[name].Get("/status", &s); err != nil || !s.Ready {
		return region.Status{}
	}
	return s
}

// statusAroundBackup holds the status of a region just before and just after a backup.
type statusAroundBackup struct{ before, after region.Status }

// maxUnshippedEntries is how many of a region's newest log entries may be committed but not yet published to its stream.
const maxUnshippedEntries = 50

// restoreSingleRegion restores the database of a cluster's only region, and checks that the region recovers at least
// one lost log entry from its stream.
//
// The check runs only if the stream certainly has the lost entries. That requires that the process has not restarted
// since the backup, and has not trimmed any entry written since.
func (o *simulatedOperator) restoreSingleRegion(ctx context.Context, name string) error {
	b, now := o.statusAroundLastBackup, o.statusIfReady(name)
	log := crdt.Origin{Region: name, Epoch: now.Epoch}
	promised := b.before.Ready && b.after.Ready && b.before.Instance == now.Instance && b.before.Epoch == now.Epoch &&
		!o.streamDamaged[name] && now.Head.Seq > b.after.Head.Seq+maxUnshippedEntries && o.hasEntry(ctx, log, b.before.Head.Seq)
	o.stockWorkload.log.Printf("the restore of %s must recover writes: %v", name, promised)
	if err := o.Stack.RestoreDisks(ctx, name, false); err != nil || !promised {
		return err
	}
	err := awaitOrReportViolation(ctx, "a restored region recovers writes from its stream", func() (string, error) {
		s := o.statusIfReady(name)
		if stored, _ := crdt.ParseVector(s.StoredVector); s.Epoch > now.Epoch && stored[log] > b.after.Head.Seq {
			return "", nil
		}
		return fmt.Sprintf("%v had %d entries after the backup and %d before the restore, and %s now has %q", log, b.after.Head.Seq, now.Head.Seq, name, s.StoredVector), nil
	})
	o.violation = cmp.Or(o.violation, err)
	return err
}

// hasEntry reports whether the region that writes log still has entry number seq in its database.
func (o *simulatedOperator) hasEntry(ctx context.Context, log crdt.Origin, seq uint64) (found bool) {
	db, err := o.OpenDatabase(log.Region)
	if err != nil {
		return false
	}
	defer db.Close()
	ctx, cancel := context.WithTimeout(ctx, time.Second) // Postgres may be suspended
	defer cancel()
	return db.QueryRowContext(ctx, "select true from entry where origin = $1 and seq = $2", log.String(), seq).Scan(&found) == nil
}
