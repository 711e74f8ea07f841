package witness

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"

	"github.com/pangea-db/pangea/internal/atomicfile"
	"github.com/pangea-db/pangea/region"
)

// voteFile is the path of the file that stores the vote. It implements election.Store.
type voteFile string

type savedVote struct {
	Revision int64       `json:"cycle"`
	Vote     region.Vote `json:"vote"`
}

// LoadVote returns the stored vote and its revision. The revision is 0 if the file does not exist.
func (f voteFile) LoadVote(context.Context) (region.Vote, int64, error) {
	var s savedVote
	text, err := os.ReadFile(string(f))
	if errors.Is(err, os.ErrNotExist) {
		return s.Vote, 0, nil
	}
	if err == nil {
		err = json.Unmarshal(text, &s)
	}
	if err == nil && s.Revision < 1 {
		err = errors.New("the file was not written by a witness")
	}
	if err != nil {
		return s.Vote, 0, fmt.Errorf("read the vote in %s: %w", string(f), err)
	}
	return s.Vote, s.Revision, nil
}

// SaveVote atomically replaces the stored vote, and returns once the new vote is durable.
func (f voteFile) SaveVote(_ context.Context, v region.Vote, revision int64) error {
	text, err := json.Marshal(savedVote{revision + 1, v})
	if err != nil {
		return err
	}
	if err := atomicfile.Write(string(f), text, 0o600); err != nil {
		return fmt.Errorf("save the vote: %w", err)
	}
	return nil
}
