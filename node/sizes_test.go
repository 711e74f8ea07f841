package node_test

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os/exec"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// BenchmarkBytes measures the bytes that docs/sizing.md calculates with. One region writes new records with random keys of 24 bytes, and
// with values that do not compress. An entry has one write, or up to 1,000. Each write has an idempotency key of 26 bytes.
// Run it with -benchtime 1x.
func BenchmarkBytes(b *testing.B) {
	for _, c := range []struct {
		op                   string
		value, lines, writes int
	}{
		{"profile.put", 10, 1, 2000},
		{"profile.put", 10, 1000, 100_000},
		{"profile.put", 1000, 1000, 20_000},
		{"profile.put", 10_000, 100, 2000},
		{"counter.incr", 0, 1000, 100_000},
	} {
		b.Run(fmt.Sprintf("%s/value=%d/lines=%d", c.op, c.value, c.lines), func(b *testing.B) {
			w := regiontest.New(b, regiontest.Options{Regions: []string{"us", "eu"}, OwnPostgresRegion: "eu"})
			random := rand.NewChaCha8([32]byte{})
			w.OK(b, "us", "POST", "/batch", randomLines(random, c.op, c.value, 1), "X-Ack", "all")
			before := sizes(b, w)
			for range c.writes / c.lines {
				w.OK(b, "us", "POST", "/batch", randomLines(random, c.op, c.value, c.lines), "Idempotency-Key", "k")
			}
			w.WaitConverged(b)
			for name, after := range sizes(b, w) {
				b.ReportMetric(float64(after-before[name])/float64(c.writes), name+"-B/write")
			}
			b.ReportMetric(0, "ns/op")
		})
	}
}

func randomLines(random *rand.ChaCha8, op string, value, lines int) string {
	text := func(n int) string {
		raw := make([]byte, n)
		_, _ = random.Read(raw)
		return base64.RawURLEncoding.EncodeToString(raw)[:n]
	}
	var all strings.Builder
	for range lines {
		what := `"by":1`
		if value > 0 {
			what = `"value":"` + text(value-2) + `"`
		}
		fmt.Fprintf(&all, `{"op":%q,"key":%q,"id":%q,%s}`+"\n", op, text(24), text(24), what)
	}
	return all.String()
}

// sizes are those of the database of eu, which only merges, and of the idempotency keys, the stream and the link of us.
func sizes(b *testing.B, w *regiontest.World) map[string]int64 {
	b.Helper()
	return map[string]int64{
		"rows":   w.QueryInt(b, "eu", "select pg_total_relation_size('profile') + pg_total_relation_size('counter')"),
		"log":    w.QueryInt(b, "eu", "select sum(pg_total_relation_size(relid))::bigint from pg_partition_tree('entry') where isleaf"),
		"once":   w.QueryInt(b, "us", "select pg_total_relation_size('idempotency')"),
		"wal":    w.QueryInt(b, "eu", "select (pg_current_wal_lsn() - '0/0')::bigint"),
		"stream": streamBytes(b, w),
		"link":   sentBytes(b, w),
	}
}

func streamBytes(b *testing.B, w *regiontest.World) (n int64) {
	b.Helper()
	resp, err := http.Get("http://" + w.Topology.Regions[0].NATSMonitor + "/jsz")
	if err != nil {
		b.Fatal(err)
	}
	defer resp.Body.Close()
	var stream struct{ Bytes int64 }
	if err := json.NewDecoder(resp.Body).Decode(&stream); err != nil {
		b.Fatal(err)
	}
	return stream.Bytes
}

// sentBytes is what the NATS server of us has sent over TCP, as the kernel has counted it.
func sentBytes(b *testing.B, w *regiontest.World) (n int64) {
	b.Helper()
	sockets, err := exec.CommandContext(b.Context(), "ss", "-tinH", "src", w.Topology.Regions[0].NATS).Output()
	if err != nil {
		b.Fatalf("ss, of iproute2: %v", err)
	}
	for _, sent := range regexp.MustCompile(`bytes_acked:(\d+)`).FindAllSubmatch(sockets, -1) {
		bytes, _ := strconv.ParseInt(string(sent[1]), 10, 64)
		n += bytes
	}
	return n
}
