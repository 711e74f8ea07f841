package store_test

import (
	"errors"
	"testing"
	"time"

	"github.com/pangea-db/pangea/region"
)

// A read is repeated after the writer has reconnected, unless the database has lost a commit that was durable when
// the read began (I10).
func TestRead_FailsIfTheDatabaseIsRolledBackMeanwhile(t *testing.T) {
	for statement, want := range map[string]error{
		"select 1":                              nil,
		"update log_head set cycle = cycle - 1": region.ErrUnavailable,
	} {
		dsn := database(t)
		s, session := openAt(t, dsn, 0)
		mustCommit(t, session, region.Write{Op: region.IncrCounter, Key: "k", Amount: 1})
		err := s.ReadAfterEvent(t.Context(), func() {
			session.Close()
			exec(t, dsn, statement)
			next, err := s.AcquireWriterSession(t.Context(), 3*time.Second)
			if err != nil {
				t.Fatal(err)
			}
			t.Cleanup(next.Close)
			if err := next.ConfirmDurable(t.Context()); err != nil {
				t.Fatal(err)
			}
			next.EnableReads()
		})
		if !errors.Is(err, want) {
			t.Errorf("after %q the read returns %v, want %v", statement, err, want)
		}
	}
}
