package workload

import (
	"time"

	"github.com/pangea-db/pangea/internal/request"
)

// Op is one request, ready to be sent to any region.
type Op struct {
	Index         uint64
	Class         DataClass
	Kind          OpKind
	Key           string
	CounterAmount int64 // amount by which a counter is incremented or decremented

	Claimant string // the user who claims or releases a handle (unique name)

	InsertedWord     string // word that a text edit inserts
	DeletedText      string // words that a text edit deletes; set by ReplaceWords
	editPositionSeed uint64 // random number that selects which words a text edit replaces; 0 if the edit only inserts

	RecordMayBeDeleted bool          // whether the record may be deleted or expire during the run
	ifMatch            bool          // whether to send If-Match: *
	expiryWindow       time.Duration // if not 0, the record expires at the next multiple of this duration
	ttl                time.Duration // if not 0, the record expires this long after the request is sent

	// BatchLines holds the individual operations of an atomic batch or a multi-record read. Class and Key then identify
	// the tag set of the RecordGroupKey.
	BatchLines []BatchLine
	batch      *BatchSpec // the description from which an atomic batch was built; nil for other operations

	Request request.Request
}

// WritePayload is the content of a write, chosen so that later reads show whether the write took effect. Each data class uses
// only the fields that apply to it: a counter uses Increment, for example.
type WritePayload struct {
	UniqueValue string // value, tag or text to insert
	PrefsField  string // name of the field to set in a preferences record
	Increment   int64  // positive counter increment
}

// BuildWrite returns the kind and the request of an operation that writes the given payload to key.
func (c DataClass) BuildWrite(key string, m WritePayload) (OpKind, request.Request) {
	return c.funcs().buildWrite(key, m)
}

// MatchesWrites reports whether a read response shows exactly the result of writing the given payloads, in order, to a
// new key. A zero response stands for an absent key.
func (c DataClass) MatchesWrites(a request.Response, payloads ...WritePayload) bool {
	return c.funcs().matchesWrites(a, payloads)
}

func payloadValues(payloads []WritePayload) (all []string) {
	for _, m := range payloads {
		all = append(all, m.UniqueValue)
	}
	return all
}
