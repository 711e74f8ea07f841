//go:build production

package production

import (
	"crypto/md5"
	"errors"
	"fmt"
	"math/rand/v2"
	"strconv"
	"testing"

	"github.com/pangea-db/pangea/internal/request"
)

const coldClients = 32

// coldWorld is a world whose profiles exceed the memory of us. The peers keep their buffers, so that they limit nothing.
type coldWorld struct {
	*world
	records int
}

// coldKey scatters the keys, so that the order of an index differs from that of its table.
func coldKey(i int) string { return fmt.Sprintf("account:%x", md5.Sum([]byte(strconv.Itoa(i)))) }

// newProfile returns a value of about 250 bytes.
func newProfile() string { return fmt.Sprintf(`{"bio":"%0240d"}`, rand.Int()) }

func profileLine(key string) string {
	return fmt.Sprintf(`{"op":"profile.put","key":%q,"value":%s}`, key, newProfile())
}

// startCold loads the profiles and runs the statements in us while memory is ample, and then restarts us with little.
func startCold(t *testing.T, program string, statements ...string) coldWorld {
	w := coldWorld{start(t, program), setting(t, "PANGEA_COLD_RECORDS", 150_000)}
	for first := 0; first < w.records; first += largeBatchLines {
		batch := batchOf(min(largeBatchLines, w.records-first), func(i int) string { return profileLine(coldKey(first + i)) })
		must(t, sendUnchanged(w.regions["us"], batch))
	}
	w.awaitReplication(t)
	w.database(t, "us", append(statements, "alter system set shared_buffers = '16MB'", "alter system set max_connections = 200")...)
	for name := range w.regions {
		w.database(t, name, "vacuum analyze") // Otherwise autovacuum would run during a measurement.
	}
	w.env = append(w.env, "PANGEA_CACHE_SIZE=16MiB", "GOGC=100") // As in a deployment; `pangea up` would set 300.
	w.database(t, "us", "checkpoint")
	w.regions["us"].Close()
	must(t, errors.Join(w.Kill("region-us"), w.Kill("postgres-us")))
	must(t, w.run("up"))
	closedLoop(w.ctx, coldClients, w.turn, w.write).allServed(t) // Work that follows a start must not be measured.
	w.awaitReplication(t)
	return w
}

func (w coldWorld) randomKey() string { return coldKey(rand.IntN(w.records)) }

func (w coldWorld) randomWrite() request.Request {
	return request.PutProfile(w.randomKey(), []byte(newProfile()))
}

func (w coldWorld) write() error { return send(w.regions["us"], w.randomWrite()) }

func (w coldWorld) read() error { return send(w.regions["us"], request.Read("profile", w.randomKey())) }

// plainQuery prepares a query for one value, and returns a function that runs it with a random key.
func (w coldWorld) plainQuery(t *testing.T, query string) func() error {
	db := w.database(t, "us")
	db.SetMaxIdleConns(coldClients)
	statement, err := db.Prepare(query)
	must(t, err)
	return func() error { return statement.QueryRow(w.randomKey()).Scan(new(string)) }
}

func TestColdData(t *testing.T) {
	w := startCold(t, buildWorkingTree(t),
		"create table plain as select key, repeat('0', 250) as value from profile", "alter table plain add primary key (key)")
	againstPlainTable := func(name string, ours func() error, query string) {
		t.Run(name, func(t *testing.T) {
			compare(t, 0.35, ours, w.plainQuery(t, query), func(call func() error) (float64, string) {
				closedLoop(w.ctx, coldClients, w.turn/4, call) // The other side's turn has evicted this side's index.
				found := closedLoop(w.ctx, coldClients, w.turn, call).allServed(t)
				w.awaitReplication(t)
				return found.perSecond(), found.String()
			})
		})
	}
	againstPlainTable("writes", w.write, "update plain set value = lpad(random()::text, 250) where key = $1 returning value")
	againstPlainTable("reads", w.read, "select value from plain where key = $1")
}

// The backlog consists of single writes to random records, which clients of eu have sent.
func TestCatchUp(t *testing.T) {
	compare(t, 3, startCold(t, buildWorkingTree(t)), startCold(t, buildBaseline(t)), func(w coldWorld) (float64, string) {
		catchUp := w.pauseLinks(t)
		backlog := openLoop(w.ctx, 2500, w.turn/2, func() error { return send(w.regions["eu"], w.randomWrite()) }).allServed(t).Served.Count
		seconds := catchUp().Seconds()
		perSecond := float64(backlog) / seconds
		return perSecond, fmt.Sprintf("%d writes in %4.1f s, %5.0f/s", backlog, seconds, perSecond)
	})
}
