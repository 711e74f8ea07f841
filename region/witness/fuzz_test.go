package witness

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"testing"
)

// A file is refused, or has a vote that was saved: it does not pass for one that was never given, and remains as it is when it is saved again.
func FuzzFile(f *testing.F) {
	f.Add([]byte(`{"cycle":2,"vote":{"promised":{"n":7,"by":"us-1"},"accepted":{"n":6,"by":"eu-1"},"assignment":{"version":3,"world":"w",` +
		`"members":["eu","us","witness"],"former":["us"],"holders":["us"],"shards":4,"owners":{"us":"0-3"},"leaders":{"us":{"region":"eu","process":"eu-1","term":2}}}}}`))
	f.Add([]byte("null"))
	name := filepath.Join(f.TempDir(), "vote.json")
	f.Fuzz(func(t *testing.T, text []byte) {
		var passed [2][]byte
		for i := range passed {
			if err := os.WriteFile(name, text, 0o600); err != nil {
				t.Fatal(err)
			}
			vote, revision, err := voteFile(name).LoadVote(t.Context())
			if err != nil && i == 0 {
				return
			}
			if err != nil || revision < 1 {
				t.Fatalf("%s has the revision %d: %v", text, revision, err)
			}
			text, _ = json.Marshal(savedVote{revision, vote})
			passed[i] = text
		}
		if !bytes.Equal(passed[0], passed[1]) {
			t.Errorf("%s becomes %s", passed[0], passed[1])
		}
	})
}
