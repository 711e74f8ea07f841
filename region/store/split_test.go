package store_test

import (
	"slices"
	"testing"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/store"
)

// Partitions of 64 entries, which some twenty of 5 kB fill.
const partitionBytes = 100_000

func openSmall(t *testing.T, dsn string) (*store.Store, *store.Session) {
	t.Helper()
	return openWith(t, store.Config{DSN: dsn, EntriesPerPartition: 64, MaxPartitionBytes: partitionBytes})
}

func large(origin crdt.Origin, n int) []*region.Entry {
	return entries(origin, slices.Repeat([]int{5000}, n)...)
}

// Of a log that everybody has applied no more is kept than about a partition, however few
// entries that is. It is read as one of many small entries, by the next session too.
func TestCut_BoundsWhatIsKeptByBytes(t *testing.T) {
	for _, origin := range []crdt.Origin{us, eu} {
		t.Run(origin.String(), func(t *testing.T) {
			t.Parallel()
			dsn, log := database(t), large(origin, 150)
			for first := 0; first < len(log); first += 30 {
				s, session := openSmall(t, dsn)
				save(t, session, log[first:first+30])
				wantLog(t, s, origin, 1, log[:first+30])
				session.Close()
			}
			s, session := openSmall(t, dsn)
			if origin == eu {
				apply(t, session, log, 150)
			}
			if _, err := s.DropLogPartitionsBelow(t.Context(), origin, 151, false); err != nil {
				t.Fatal(err)
			}
			if bytes, err := s.LogSize(t.Context(), origin); err != nil || bytes > 2*partitionBytes {
				t.Errorf("it takes %d bytes, %v", bytes, err)
			}
			floors, err := s.FirstRetainedSeqs(t.Context())
			if err != nil || floors[origin] < 100 {
				t.Errorf("it begins with %d, %v", floors[origin], err)
			}
			wantLog(t, s, origin, floors[origin], log[floors[origin]-1:])
			wantTrimmed(t, s, origin, floors[origin]-1)
			session.Close()
		})
	}
}

// A write does not wait for who reads the log: the partition is ended after that.
func TestCut_WaitsForNoReader(t *testing.T) {
	t.Parallel()
	dsn, log := database(t), large(us, 60)
	s, session := openSmall(t, dsn)
	save(t, session, log[:10])
	release, begun := lock(t, dsn, "access share"), time.Now()
	save(t, session, log[10:50])
	if took := time.Since(begun); took > 10*time.Second {
		t.Errorf("40 writes took %s", took)
	}
	wantDropped(t, s, us, 51, false, 0)
	release()
	save(t, session, log[50:])
	wantDropped(t, s, us, 61, false, 1)
	wantLog(t, s, us, 61, nil)
}
