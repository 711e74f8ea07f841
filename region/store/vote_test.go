package store_test

import (
	"testing"
	"time"

	"github.com/pangea-db/pangea/region"
)

// Builds that assign handles by topology.yaml know 5 versions of the schema, and refuse one in which regions have agreed.
func TestVote_KeepsOlderBuildsOut(t *testing.T) {
	dsn := database(t)
	s, _ := openAt(t, dsn, 4)
	agreed := region.Vote{Assignment: &region.Assignment{Version: 3, LeadersByHome: map[string]region.Leader{"us": {Region: "us", Term: 2}}}}
	if err := s.SaveVote(t.Context(), agreed, 0); err != nil {
		t.Fatal(err)
	}
	if v := number(t, dsn, "select version from schema_version"); v != 6 {
		t.Errorf("the schema has version %d", v)
	}
}

// A database of a build that did not vote has an empty vote, and not a lost one.
func TestVote_OfAnOlderBuild(t *testing.T) {
	dsn := database(t)
	_, session := openAt(t, dsn, 4)
	session.Close()
	exec(t, dsn, "drop table vote")
	s, _ := openAt(t, dsn, 4)
	if vote, revision, err := s.LoadVote(t.Context()); err != nil || revision != 1 || vote.Assignment != nil {
		t.Errorf("read %+v, revision %d, %v", vote, revision, err)
	}
}

// A moved database that lacks the last vote is an older copy, although it has all commits of the writer (I10).
// The last identity matches every database.
func TestVote_IsMissingInAMovedDatabase(t *testing.T) {
	dsn := database(t)
	s, session := openAt(t, dsn, 4)
	for revision := range int64(2) {
		if err := s.SaveVote(t.Context(), region.Vote{}, revision); err != nil {
			t.Fatal(err)
		}
	}
	session.Close()
	for i, change := range []string{"update log_head set identity = 'another'", "update vote set cycle = 1", "update log_head set identity = '///'"} {
		exec(t, dsn, change)
		session, err := s.AcquireWriterSession(t.Context(), 15*time.Second)
		if err != nil {
			t.Fatal(err)
		}
		if session.Close(); session.DatabaseMoved() != (i == 0) || session.DatabaseMismatchReason() == "" {
			t.Errorf("after %s: moved is %t, because %q", change, session.DatabaseMoved(), session.DatabaseMismatchReason())
		}
	}
}
