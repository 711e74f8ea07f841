package witness

import (
	"os"
	"path/filepath"
	"reflect"
	"testing"

	"github.com/pangea-db/pangea/region"
)

// A vote is there after a restart, and one that cannot be read is no vote that was never given.
func TestFile(t *testing.T) {
	f := voteFile(filepath.Join(t.TempDir(), "vote.json"))
	if v, revision, err := f.LoadVote(t.Context()); err != nil || revision != 0 || v.Assignment != nil {
		t.Fatalf("a new file has %+v, revision %d, %v", v, revision, err)
	}
	want := region.Vote{
		Promised: region.Ballot{N: 7, Proposer: "us-1"}, Accepted: region.Ballot{N: 6, Proposer: "eu-1"},
		Assignment: &region.Assignment{Version: 3, Members: []string{"eu", "us", region.Witness}, RequiredReplicas: []string{"us"}},
	}
	for revision := range int64(2) {
		if err := f.SaveVote(t.Context(), want, revision); err != nil {
			t.Fatal(err)
		}
	}
	if got, revision, err := f.LoadVote(t.Context()); err != nil || revision != 2 || !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, revision %d, %v", got, revision, err)
	}
	if err := os.WriteFile(string(f), []byte("{"), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, _, err := f.LoadVote(t.Context()); err == nil {
		t.Error("a damaged file counts as none")
	}
}
