package workload

import (
	"time"

	"github.com/pangea-db/pangea/internal/request"
)

// Op is one request, ready to be sent to any region.
type Op struct {
	Index  uint64
	Class  Class
	Kind   Kind
	Key    string
	Amount int64 // amount of an Incr or Decr

	Claimant string // claimant of a Claim or Release

	Word         string // word that a Splice inserts
	DeletedText  string // words that a Splice deletes; see Revise
	editPosition uint64 // random number from which Revise derives the position; 0 for a plain insertion

	Deletable    bool          // whether the record may be deleted or expire during the run
	ifMatch      bool          // whether to send If-Match: *
	expiryWindow time.Duration // if not 0, the record expires at the next multiple of this duration
	ttl          time.Duration // if not 0, the record expires this long after the request is sent

	// Lines holds the lines of a Batch or of a multi-record Read. Class and Key then identify the group's set of
	// receipts; see BatchGroup.
	Lines []Line
	batch *BatchSpec // set only for a Batch

	Request request.Request
}

// Mark is the content of a write that can be recognised in later reads. Each class in Mergeable uses only the fields
// that it can store.
type Mark struct {
	Token     string // value, tag or text to insert
	Field     string // name of the prefs field
	Increment int64  // positive counter increment
}

// Write returns the kind and the request of an operation that writes m to key.
func (c Class) Write(key string, m Mark) (Kind, request.Request) { return c.rules().mark(key, m) }

// MatchesWrites reports whether the response a shows exactly the result of writing marks, in order, to a new key. A
// zero response stands for an absent key.
func (c Class) MatchesWrites(a request.Response, marks ...Mark) bool {
	return c.rules().holds(a, marks)
}

func tokens(marks []Mark) (all []string) {
	for _, m := range marks {
		all = append(all, m.Token)
	}
	return all
}
