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

// UsualSkew is the value of State.Skew when all clocks are correct. It allows for the error with which regions estimate
// each other's clocks over slow links.
const UsualSkew = time.Second

// AnySkew is the value of State.Skew when expiry times are not guaranteed, such as while an older build runs or peers
// have stopped waiting for a region.
const AnySkew = 24 * time.Hour

// State is the final state of the regions after they have converged.
type State struct {
	Regions    []string
	Vector     crdt.Vector // the version vector that all regions have applied
	FinalReads []FinalRead // one read of each record of the history from each region
	Ledgers    history.Ledgers
	Epochs     map[string]uint32 // the current epoch of each region

	// Lost reports whether a log may have been truncated by the loss of its region's disks, the only permitted cause of
	// a lost write. If Lost is nil, this is inferred from the ledgers.
	Lost func(crdt.Origin) bool

	// Witness is true if the world has a witness, so that one of its two regions may lead handles alone.
	Witness bool

	// SkipHandles is true if the guarantees for handles were suspended at some time. Their operations and ledger rows
	// are then not checked.
	SkipHandles bool
	// Shared is true if clients outside the history wrote or erased other keys, so that the ledgers may count more
	// events than the history explains.
	Shared bool

	// Reserved lists the handles that their owners still report as reserved for a batch.
	Reserved []string

	// From and To bound the time during which the final reads were made.
	From, To time.Time

	// Skew is the largest possible difference between the clock by which a region expires records and the clock of the
	// history.
	Skew time.Duration

	byKey map[cellID][]*FinalRead
}

// FinalRead is a region's response to a read of one record after the run.
type FinalRead struct {
	Region string
	Class  workload.Class
	Key    string
	Status int
	body   responseBody
}

// NewFinalRead parses the response of a region to a read of the given record.
func NewFinalRead(region string, class workload.Class, key string, status int, body []byte) (FinalRead, error) {
	a := FinalRead{Region: region, Class: class, Key: key, Status: status}
	if err := json.Unmarshal(body, &a.body); err != nil {
		return a, fmt.Errorf("response of %s about %v %s: %w: %.200s", region, class, key, err, body)
	}
	return a, nil
}

// describeRecord formats the final value of a record in each region.
func (s *State) describeRecord(class workload.Class, key string) string {
	if s.byKey == nil {
		s.byKey = map[cellID][]*FinalRead{}
		for i := range s.FinalReads {
			a := &s.FinalReads[i]
			at := cellID{a.Class, a.Key, ""}
			s.byKey[at] = append(s.byKey[at], a)
		}
	}
	var parts []string
	for _, a := range s.byKey[cellID{class, key, ""}] {
		parts = append(parts, a.Region+"="+a.text())
	}
	return strings.Join(parts, " ")
}

func (a *FinalRead) text() string {
	if a.Status == http.StatusNotFound {
		return "nothing"
	}
	return rulesOf(a.Class).format(&a.body)
}
