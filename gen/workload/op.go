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
	Amount int64 // amount by which a counter is incremented or decremented

	Claimant string // the user who claims or releases a handle (unique name)

	Word         string // word that a text edit inserts
	DeletedText  string // words that a text edit deletes; set by ReplaceWords
	editPosition uint64 // random number that selects which words a text edit replaces; 0 if the edit only inserts

	Deletable    bool          // whether the record may be deleted or expire during the run
	ifMatch      bool          // whether to send If-Match: *
	expiryWindow time.Duration // if not 0, the record expires at the next multiple of this duration
	ttl          time.Duration // if not 0, the record expires this long after the request is sent

	// Lines holds the individual operations of an atomic batch or a multi-record read. If it is set, Class and Key name
	// the tag set that records which batches took effect; see RecordGroupKey.
	Lines []Line
	batch *BatchSpec // the description from which an atomic batch was built; nil for other operations

	Request request.Request
}

// Mark is the content of a write, chosen so that later reads show whether the write took effect. Each data class uses
// only the fields that apply to it: a counter uses Increment, for example.
type Mark struct {
	Token     string // value, tag or text to insert
	Field     string // name of the field to set in a preferences record
	Increment int64  // positive counter increment
}

// Write returns the kind and the request of an operation that writes the given payload to key.
func (c Class) Write(key string, m Mark) (Kind, request.Request) { return c.rules().mark(key, m) }

// MatchesWrites reports whether a read response shows exactly the result of writing the given payloads, in order, to a
// new key. A zero response stands for an absent key.
func (c Class) MatchesWrites(a request.Response, marks ...Mark) bool {
	return c.rules().holds(a, marks)
}

func tokens(marks []Mark) (all []string) {
	for _, m := range marks {
		all = append(all, m.Token)
	}
	return all
}
