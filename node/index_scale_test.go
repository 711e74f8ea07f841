//go:build indexes

package node_test

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
	"github.com/pangea-db/pangea/tests/kit/tier"
)

const (
	usersByCountry = `by_country: {class: profile, prefix: "user:", by: [country, "created:number"]}`
	usersByEmail   = `by_email: {class: profile, prefix: "user:", by: [email]}`
	usersByScore   = `by_score: {class: profile, prefix: "user:", by: ["score:number"]}`
	postsByLikes   = `top_posts: {class: counter, prefix: "likes:"}`

	userCountries, firstCreated, createdSpan = 20, 1_700_000_000, 100_000_000
)

func randomUser() string {
	return fmt.Sprintf(`{"country":"%02d","created":%d,"email":"%08x@example.com","score":%d}`,
		rand.IntN(userCountries), firstCreated+rand.IntN(createdSpan), rand.Uint32(), rand.IntN(1_000_000))
}

func userLine(i int) string {
	return fmt.Sprintf(`{"op":"profile.put","key":"user:%07d","value":%s}`, i, randomUser())
}

func likesLine(i int) string {
	return fmt.Sprintf(`{"op":"counter.incr","key":"likes:%07d","by":%d}`, i, 1+rand.IntN(1_000_000))
}

// userWriter returns a request that changes all indexed values of one of n users.
func (p *regionProcess) userWriter(n int) func() error {
	return func() error {
		_, err := p.send("PUT", fmt.Sprintf("/profile/user:%07d", rand.IntN(n)), randomUser())
		return err
	}
}

// TestIndexSpeed measures with a million profiles and a million counters, or as many as PANGEA_INDEX_RECORDS says. The
// measurements shorten in proportion. TMPDIR must be on a disk.
func TestIndexSpeed(t *testing.T) {
	records, err := strconv.Atoi(cmp.Or(os.Getenv("PANGEA_INDEX_RECORDS"), "1000000"))
	if err != nil || records < 20_000 {
		t.Fatal("PANGEA_INDEX_RECORDS must be a number of at least 20000")
	}
	turn := max(time.Duration(records)*time.Microsecond, 100*time.Millisecond)
	program := filepath.Join(t.TempDir(), "region")
	if out, err := exec.Command("go", "build", "-o", program, "../cmd/region").CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	t.Run("writes", func(t *testing.T) { measureIndexedWrites(t, program, records/10, turn) })
	t.Run("large", func(t *testing.T) {
		start := time.Now()
		small, large := newRegionProcess(t, program, postsByLikes, usersByCountry), newRegionProcess(t, program, postsByLikes)
		for p, n := range map[*regionProcess]int{small: 10_000, large: records} {
			p.load(t, n, userLine)
			p.load(t, n, likesLine)
			p.settle(t)
		}
		t.Logf("loaded %d profiles and as many counters in %.0f s", records, time.Since(start).Seconds())
		measureIndexBuild(t, large, records, turn)
		measureIndexQueries(t, small, large, turn)
		for _, name := range []string{"by_country", "top_posts"} {
			bytes := large.QueryInt(t, "us", fmt.Sprintf("select pg_total_relation_size('%[1]s') / count(*) from %[1]s", indexTableOf(t, large.World, "us", name)))
			t.Logf("%s: %d bytes per entry", name, bytes)
		}
	})
}

func measureIndexedWrites(t *testing.T, program string, records int, turn time.Duration) {
	const rounds = 6
	counts := []int{0, 1, 3}
	var regions []*regionProcess
	for _, n := range counts {
		p := newRegionProcess(t, program, []string{usersByCountry, usersByEmail, usersByScore}[:n]...)
		p.load(t, records, userLine)
		p.Exec(t, "us", p.DatabaseName("us"), "vacuum analyze")
		regions = append(regions, p)
	}
	for _, clients := range []int{1, 16} {
		results := make([]latencies, len(regions))
		for round := range rounds {
			for i := range regions {
				i = (i + round) % len(regions)
				results[i].closedLoop(clients, turn, regions[i].userWriter(records))
			}
		}
		for i, n := range counts {
			rate := float64(len(results[i].took)) / (rounds * turn).Seconds()
			results[i].report(t, fmt.Sprintf("%d profiles, %d clients, %d indexes: %.0f writes/s", records, clients, n, rate))
		}
	}
}

// measureIndexBuild adds an index under load, and kills the region when the build is a third done.
func measureIndexBuild(t *testing.T, p *regionProcess, records int, turn time.Duration) {
	var before, during, after, ignored latencies
	put := p.userWriter(records + records/10) // Some writes create a record.
	ignored.openLoop(put, func() { time.Sleep(3 * turn) })
	before.openLoop(put, func() { time.Sleep(15 * turn) })

	var seen region.IndexStatus
	percentages := map[int]bool{}
	followTo := func(percent int) {
		regiontest.Eventually(t, 15*time.Minute, func() string {
			now := indexStatusOf(t, p.World, "us", "by_country")
			if now.State != region.IndexReady && now.Rows < seen.Rows {
				t.Fatalf("the build went back from %+v to %+v", seen, now)
			}
			if seen, percentages[now.Percent] = now, true; now.Percent < percent {
				return fmt.Sprintf("the build is at %+v", now)
			}
			return ""
		})
	}
	start := time.Now()
	p.reload(t, postsByLikes, usersByCountry)
	during.openLoop(put, func() { followTo(33) })
	if a := p.Do(t, "us", "GET", "/index/by_country", ""); a.Status != 503 || a.Field("type") != "/problems/index-building" {
		t.Fatalf("a query during the build gets %d %.200s", a.Status, a.Body)
	}
	var table string
	ignored.openLoop(put, func() { table = indexTableOf(t, p.World, "us", "by_country"); p.kill() })
	killedAt := seen.Rows
	p.start(t)
	followTo(0)
	t.Logf("killed after %d rows, and at %d rows of %d after the restart", killedAt, seen.Rows, seen.TotalRows)
	during.openLoop(put, func() { followTo(100) })
	t.Logf("the build took %.0f s, and showed %d percentages", time.Since(start).Seconds(), len(percentages))
	if now := indexTableOf(t, p.World, "us", "by_country"); now != table || len(percentages) < 4 {
		t.Errorf("the build began in %s, ended in %s, and showed the percentages %v", table, now, percentages)
	}
	after.openLoop(put, func() { time.Sleep(10 * turn) })

	var worst []int64
	for window := range slices.Chunk(during.took, 5000) {
		worst = append(worst, slices.Sorted(slices.Values(window))[len(window)*99/100].Milliseconds())
	}
	t.Logf("p99 of each five seconds of the build, in ms: %v", worst)
	before.report(t, "1,000 writes/s before the build")
	during.report(t, "1,000 writes/s during the build")
	after.report(t, "1,000 writes/s after the build")
	if ratio := during.millis(99) / before.millis(99); ratio > 3 {
		tier.MissedTarget(t, "p99 during the build is %.1f times that before it, want at most 3", ratio)
	}
	for query, pattern := range map[string]string{"": "%", "&eq=07": `{"country":"07"%`} {
		want, start := p.QueryInt(t, "us", "select count(*) from profile where value like $1", pattern), time.Now()
		if got := p.OK(t, "us", "GET", "/index/by_country?count=true"+query, "").Field("count"); got != fmt.Sprint(want) {
			t.Errorf("the index has %s records like %s, want %d", got, pattern, want)
		}
		t.Logf("a count of %d took %d ms", want, time.Since(start).Milliseconds())
	}
}

func measureIndexQueries(t *testing.T, small, large *regionProcess, turn time.Duration) {
	compare := func(what string, items int, path func() string) {
		var results [2]latencies
		for round := range 20 {
			results[round%2].closedLoop(1, turn/4, func() error {
				body, err := []*regionProcess{small, large}[round%2].send("GET", path(), "")
				if err == nil && strings.Count(body, `"key":`) != items {
					err = fmt.Errorf("the page lacks %d items: %s", items, body)
				}
				return err
			})
		}
		results[0].report(t, what+", 10,000 records")
		results[1].report(t, what+", all records")
		if ratio, p99 := results[1].millis(50)/results[0].millis(50), results[1].millis(99); ratio > 2 || p99 >= 10 {
			tier.MissedTarget(t, "%s takes %.1f times as long, with a p99 of %.1f ms; want at most twice, and below 10 ms", what, ratio, p99)
		}
	}
	compare("a page of 20 from a random place", 20, func() string {
		return fmt.Sprintf("/index/by_country?eq=%02d&to=%d&order=desc&limit=20", rand.IntN(userCountries), firstCreated+createdSpan-rand.IntN(createdSpan*4/5))
	})
	compare("the top ten", 10, func() string { return "/index/top_posts?order=desc&limit=10" })
}

func indexStatusOf(t *testing.T, w *regiontest.World, name, index string) region.IndexStatus {
	t.Helper()
	for _, s := range w.Status(t, name).Indexes {
		if s.Name == index {
			return s
		}
	}
	return region.IndexStatus{}
}
