//go:build expiry

package expiry

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pangea-db/pangea/tests/kit/tier"
)

const records, fields = 250, 2000

// While 250 prefs of 2,000 fields expire together, 500 writes/s go on. Runs without and with the expiries take turns.
func TestWideRecords(t *testing.T) {
	w := start(t)
	var without, with []time.Duration
	for round := range 3 {
		prefix := fmt.Sprintf("day%d:", round)
		w.fill(prefix)
		w.pass(15 * time.Second) // for the merges and the vacuum of these rows
		stop := w.measure()
		w.pass(30 * time.Second)
		quiet := stop()

		expiry := time.Now().Add(2 * time.Second)
		w.batch(expiry, func(n int) string { return fmt.Sprintf(`{"op":"prefs.patch","key":"%s%d","value":{}}`, prefix, n) }, records)
		w.pass(time.Until(expiry))
		stop = w.measure()
		for w.pass(10 * time.Second); w.count("select count(*) from (select from life where part like 'cleared:%' or part = 'expires' limit 1) one") > 0; w.pass(10 * time.Second) {
			if time.Since(expiry) > 5*time.Minute {
				t.Fatal("the rows are not dropped after five minutes")
			}
		}
		busy := stop()
		t.Logf("round %d: p99 %v without and %v with the expiries, at most %v and %v; the rows were gone within %.0f s",
			round+1, p99(quiet), p99(busy), slices.Max(quiet), slices.Max(busy), time.Since(expiry).Seconds())
		if left := w.count("select count(*) from prefs"); left > 0 {
			t.Fatalf("%d rows are left", left)
		}
		without, with = append(without, quiet...), append(with, busy...)
	}
	ratio := float64(p99(with)) / float64(p99(without))
	t.Logf("p99 of %d writes without the expiries %v, of %d with them %v: %.2f times", len(without), p99(without), len(with), p99(with), ratio)
	if ratio > 3 {
		tier.MissedTarget(t, "want at most three times")
	}
}

func (w *world) fill(prefix string) {
	var halves [2][]string
	for n := range fields {
		halves[n%2] = append(halves[n%2], fmt.Sprintf(`"f%d":1`, n))
	}
	for record := range records {
		w.batch(time.Time{}, func(n int) string {
			return fmt.Sprintf(`{"op":"prefs.patch","key":"%s%d","value":{%s}}`, prefix, record, strings.Join(halves[n], ","))
		}, len(halves))
	}
	for w.count(fmt.Sprintf("select %d - count(*) from prefs", records*fields)) > 0 {
		w.pass(2 * time.Second)
	}
}

func (w *world) batch(expires time.Time, line func(int) string, lines int) {
	var body strings.Builder
	for n := range lines {
		body.WriteString(line(n) + "\n")
	}
	if _, err := w.post(0, "/batch", body.String(), expires); err != nil {
		w.t.Fatal(err)
	}
}

// measure sends 500 increments a second to the three regions in turn. A refusal fails the test.
func (w *world) measure() (stop func() []time.Duration) {
	var (
		mu        sync.Mutex
		latencies []time.Duration
	)
	end := w.load(500, func(n int, due time.Time) {
		if _, err := w.post(n, fmt.Sprintf("/counter/probe:%d/incr", n%1000), "", time.Time{}); err != nil {
			w.t.Error(err)
		}
		mu.Lock()
		defer mu.Unlock()
		latencies = append(latencies, time.Since(due).Round(100*time.Microsecond))
	})
	return func() []time.Duration { end(); return latencies }
}

func p99(latencies []time.Duration) time.Duration {
	return slices.Sorted(slices.Values(latencies))[len(latencies)*99/100]
}
