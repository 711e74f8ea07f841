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

// DefaultMaxClockSkew is the value of FinalState.MaxClockSkew when all clocks are correct. It allows for the error with
// which regions estimate each other's clocks over slow links.
const DefaultMaxClockSkew = time.Second

// UnboundedClockSkew is a value of FinalState.MaxClockSkew that in effect disables the checks of expiry times. It is
// for runs in which those times are not guaranteed, such as with an older build or a de-registered region.
const UnboundedClockSkew = 24 * time.Hour

// FinalState is the final state of the regions after they have converged.
type FinalState struct {
	Regions    []string
	Vector     crdt.Vector // the version vector that all regions have applied
	FinalReads []FinalRead // one read of each record of the history from each region
	Ledgers    history.LedgersByRegion
	Epochs     map[string]uint32 // the current epoch of each region

	// LogMayBeTruncated reports whether a disk loss may have removed the last entries of a log. Nothing else may lose a
	// write. If the function is nil, the checker infers disk losses from Ledgers.
	LogMayBeTruncated func(crdt.Origin) bool

	// HasWitness is true if the deployment has a witness (a voter without data). One of two regions may then accept
	// claims of handles (unique names) while the other is unreachable.
	HasWitness bool

	// SkipHandleChecks is true if a fault suspended the guarantees for handles (unique names) at some time. Operations
	// on handles and their event counts are then not checked.
	SkipHandleChecks bool
	// HasOtherWriters is true if clients outside the history wrote or erased other keys, so that the ledgers may count more
	// events than the history explains.
	HasOtherWriters bool

	// ReservedHandles lists the handles (unique names) that are still reserved for an unfinished batch. Each is a
	// violation.
	ReservedHandles []string

	// ReadStart and ReadEnd bound the time during which the final state was read.
	ReadStart, ReadEnd time.Time

	// MaxClockSkew is the largest possible difference between the clock by which a region expires records and the clock of the
	// history.
	MaxClockSkew time.Duration

	listedAsLost  map[valueID]bool
	readsByRecord map[valueID][]*FinalRead
}

// FinalRead is a region's response to a read of one record after the run.
type FinalRead struct {
	Region string
	Class  workload.DataClass
	Key    string
	Status int
	body   responseBody
}

// NewFinalRead parses the response of a region to a read of the given record.
func NewFinalRead(region string, class workload.DataClass, key string, status int, body []byte) (FinalRead, error) {
	a := FinalRead{Region: region, Class: class, Key: key, Status: status}
	if err := json.Unmarshal(body, &a.body); err != nil {
		return a, fmt.Errorf("response of %s about %v %s: %w: %.200s", region, class, key, err, body)
	}
	return a, nil
}

// describeRecord formats the final value of a record in each region.
func (s *FinalState) describeRecord(class workload.DataClass, key string) string {
	if s.readsByRecord == nil {
		s.readsByRecord = map[valueID][]*FinalRead{}
		for i := range s.FinalReads {
			a := &s.FinalReads[i]
			at := valueID{a.Class, a.Key, ""}
			s.readsByRecord[at] = append(s.readsByRecord[at], a)
		}
	}
	var parts []string
	for _, a := range s.readsByRecord[valueID{class, key, ""}] {
		parts = append(parts, a.Region+"="+a.formatValue())
	}
	return strings.Join(parts, " ")
}

func (a *FinalRead) formatValue() string {
	if a.Status == http.StatusNotFound {
		return "nothing"
	}
	return rulesOf(a.Class).formatResponse(&a.body)
}
