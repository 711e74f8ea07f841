//go:build expiry

package expiry

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

const (
	users = 50
	// An increment adds 1 to one of six digits of the counter, by the window in which it was sent. A digit has 9 bits.
	digits, digitBits = 6, 9
)

// hit is an acknowledged increment.
type hit struct {
	window             int64 // the second in which it was sent
	region             int
	sent, acknowledged time.Time
	value              int64
}

func digit(value, window int64) int {
	return int(value >> (window % digits * digitBits) & (1<<digitBits - 1))
}

// A rate limiter has one counter for each user, which expires at the end of the present second. All regions increment each counter.
func TestRateLimiter(t *testing.T) {
	const rows = "select (select count(*) from counter) + (select count(*) from life)"
	w, hits := start(t), make([][]hit, users)
	var mu sync.Mutex
	stop := w.load(600, func(n int, _ time.Time) {
		now := time.Now()
		user, h := rand.IntN(users), hit{window: now.Unix(), region: n % 3, sent: now}
		body, err := w.post(n, fmt.Sprintf("/counter/limit:%d/incr", user), fmt.Sprintf(`{"by":%d}`, 1<<(h.window%digits*digitBits)), time.Unix(h.window+1, 0))
		var counter struct{ Value json.Number }
		if err == nil {
			err = json.Unmarshal([]byte(body), &counter)
		}
		if err == nil {
			h.value, err = counter.Value.Int64()
		}
		if err != nil {
			t.Error(err)
		}
		h.acknowledged = time.Now()
		mu.Lock()
		defer mu.Unlock()
		hits[user] = append(hits[user], h)
	})
	var counts []int
	for range 20 {
		w.pass(15 * time.Second)
		counts = append(counts, w.count(rows))
	}
	stop()
	ended := time.Now()
	t.Logf("rows of %d counters, each 15 s: %v", users, counts)
	if most := slices.Max(counts); most > 7*users {
		t.Errorf("%d rows, want at most 7 for each counter: a share and a tombstone of each region, and the expiry", most)
	}
	checkWindows(t, hits)
	checkCounts(t, hits)
	regiontest.Eventually(t, time.Minute, func() string {
		if n := w.count(rows); n > 0 {
			return fmt.Sprintf("%d rows are left", n)
		}
		return ""
	})
	t.Logf("no row is left %.0f s after the last increment", time.Since(ended).Seconds())
}

// checkWindows checks that no response counts an increment that was acknowledged before the response's window began.
// The first window of a counter is left out, because concurrent creations are one record (expiry property 2).
func checkWindows(t *testing.T, hits [][]hit) {
	total, stale, counted := 0, 0, 0
	for user := range hits {
		late := map[[2]int64]int{} // by the window of the request, and a later one that had begun when it was acknowledged
		for _, h := range hits[user] {
			for later := h.window + 1; later <= h.acknowledged.Unix(); later++ {
				late[[2]int64{h.window, later}]++
			}
		}
		for _, h := range hits[user] {
			total, counted = total+1, counted+digit(h.value, h.window)
			for earlier := max(hits[user][0].window+1, h.acknowledged.Unix()-digits+1); earlier < h.window; earlier++ {
				if n := digit(h.value, earlier); n > late[[2]int64{earlier, h.window}] {
					stale++
					t.Errorf("user %d: a response in window %d counts %d increments of window %d", user, h.window, n, earlier)
				}
			}
			if digit(h.value, h.window) == 0 {
				t.Errorf("user %d: a response in window %d lacks its own increment", user, h.window)
			}
		}
	}
	t.Logf("%d increments; %d responses count one of an earlier window; a response counts %.1f of its own window on average", total, stale, float64(counted)/float64(total))
}

// checkCounts checks that a response within its window counts all increments of that window which its region had acknowledged.
// The first window of a counter is left out, as no region knows an earlier expiry by which to recognize a delayed increment.
func checkCounts(t *testing.T, hits [][]hit) {
	short := 0
	for user := range hits {
		windows := map[int64][]hit{}
		for _, h := range hits[user] {
			windows[h.window] = append(windows[h.window], h)
		}
		for _, h := range hits[user] {
			want := 1
			for _, earlier := range windows[h.window] {
				if earlier.region == h.region && earlier.acknowledged.Before(h.sent) {
					want++
				}
			}
			if h.window > hits[user][0].window+1 && h.acknowledged.Unix() == h.window && digit(h.value, h.window) < want {
				short++
				t.Errorf("user %d: a response in window %d counts %d increments, want at least %d", user, h.window, digit(h.value, h.window), want)
			}
		}
	}
	t.Logf("%d responses lack an increment that their region had acknowledged", short)
}
