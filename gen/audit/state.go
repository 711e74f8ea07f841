package audit

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/gen/history"
	"github.com/pangea-db/pangea/gen/workload"
)

// UsualSkew is State.Skew if no clock is wrong: what regions know of each other's clocks is less exact over slow links.
const UsualSkew = time.Second

// AnySkew is State.Skew if the rules of expiry are not promised, as while an older build runs or a region is not waited for.
const AnySkew = 24 * time.Hour

// State is what the regions hold, once they are equal.
type State struct {
	Regions []string
	Vector  crdt.Vector // that all of them have applied
	Answers []Answer    // about each key of the history, by each region
	Ledgers history.Ledgers
	Epochs  map[string]uint32 // of the log that each region writes now

	// Lost reports whether a log may have ended with its region's disks: nothing else excuses a write that is gone.
	// If it is nil, the books tell.
	Lost func(crdt.Origin) bool

	// Witness: one of two regions may decide about handles alone.
	Witness bool

	// Unowned: nothing was promised of handles at some time. Their operations and books are not judged.
	Unowned bool
	// Shared: others have written to other keys, or erased them, so the ledgers count more than the history has.
	Shared bool

	// Reserved are the names that their owners still say are reserved for a batch.
	Reserved []string

	// From and To are when the answers were read.
	From, To time.Time

	// Skew is by how much the time by which a region ends records may have differed from that of the history.
	Skew time.Duration

	byKey map[place][]*Answer
}

// Answer is what a region shows of a key.
type Answer struct {
	Region string
	Class  workload.Class
	Key    string
	Status int
	got    answer
}

// NewAnswer reads the body of an answer.
func NewAnswer(region string, class workload.Class, key string, status int, body []byte) (Answer, error) {
	a := Answer{Region: region, Class: class, Key: key, Status: status}
	if err := json.Unmarshal(body, &a.got); err != nil {
		return a, fmt.Errorf("answer of %s about %v %s: %w: %.200s", region, class, key, err, body)
	}
	return a, nil
}

// shown is a key as each region shows it.
func (s *State) shown(class workload.Class, key string) string {
	if s.byKey == nil {
		s.byKey = map[place][]*Answer{}
		for i := range s.Answers {
			a := &s.Answers[i]
			at := place{a.Class, a.Key, ""}
			s.byKey[at] = append(s.byKey[at], a)
		}
	}
	var parts []string
	for _, a := range s.byKey[place{class, key, ""}] {
		parts = append(parts, a.Region+"="+a.text())
	}
	return strings.Join(parts, " ")
}

func (a *Answer) text() string {
	if a.Status == http.StatusNotFound {
		return "nothing"
	}
	return rulesOf(a.Class).show(&a.got)
}
