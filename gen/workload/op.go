package workload

import (
	"time"

	"github.com/pangea-db/pangea/internal/request"
)

// Op is one request, ready to be sent to any region.
type Op struct {
	Index uint64
	Class Class
	Kind  Kind
	Key   string
	By    int64 // what an Incr or a Decr moves the counter by

	Claimant string // of a handle

	Word    string // what a Splice inserts
	Taken   string // the words that it takes away: see Revise
	revises uint64 // where, if that is not 0

	Mortal  bool          // its record may be deleted, or end
	ifMatch bool          // see Stipulate
	window  time.Duration // the same: the record expires at the next multiple of this, if it is not 0
	lasts   time.Duration // the same: for how long the record does, if that is not 0

	// Lines are those of a Batch, or of a Read of several records at one moment. Class and Key are then those of the receipts: see Circle.
	Lines []Line
	deed  *Deed // of a Batch

	Request request.Request
}

// Mark is a write that a reader can recognise, in any class of Mergeable. Each class takes what it can store.
type Mark struct {
	Token string // a value, a tag, or letters to insert
	Field string // of an object
	By    int64  // the step of a counter, above 0
}

// Write returns the request that leaves a mark under a key.
func (c Class) Write(key string, m Mark) (Kind, request.Request) { return c.rules().mark(key, m) }

// Holds reports whether a read shows exactly what the marks leave under a new key, if they are written in this order.
// The zero Answer stands for an absent key.
func (c Class) Holds(a request.Answer, marks ...Mark) bool { return c.rules().holds(a, marks) }

func tokens(marks []Mark) (all []string) {
	for _, m := range marks {
		all = append(all, m.Token)
	}
	return all
}
