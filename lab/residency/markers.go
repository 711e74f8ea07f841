package residency

import (
	"fmt"
	"sync"

	"github.com/pangea-db/pangea/lab/search"
)

// Marker describes a unique string that was sent in a request, so that it can be searched for later.
type Marker struct {
	Stage                string     `json:"stage"`
	RequestName          string     `json:"route"`
	SentTo               string     `json:"at"`   // region or router that received the request
	Kind                 markerKind `json:"kind"` // where the marker is allowed to appear
	ExpectedInHomeRegion bool       `json:"kept"` // whether the region to which the key is pinned acknowledged the write, and must still have it
}

func (m Marker) String() string {
	return fmt.Sprintf("%s at %s (%s)", m.RequestName, m.SentTo, m.Stage)
}

// markerKind determines in which regions a marker (unique searchable string) may be found.
type markerKind string

const (
	markerPinned          markerKind = "pinned"  // allowed only in the region to which the key is pinned
	markerReplicated      markerKind = "shared"  // expected everywhere, because the key is not pinned
	markerLeakedOnPurpose markerKind = "planted" // pinned, but expected everywhere, because the self-test has disabled pinning
)

// markerRegistry numbers and remembers all markers (unique searchable strings) that were sent in requests.
type markerRegistry struct {
	search.MarkerPrefix

	mu   sync.Mutex
	sent []Marker
}

// register registers a new marker, and returns its text and number.
func (m *markerRegistry) register(mark Marker) (text string, number int) {
	m.mu.Lock()
	defer m.mu.Unlock()
	number = len(m.sent)
	m.sent = append(m.sent, mark)
	return m.Marker(number), number
}

// setExpectedAtHome sets ExpectedInHomeRegion on the markers with the given numbers.
func (m *markerRegistry) setExpectedAtHome(numbers []int, expected bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, i := range numbers {
		m.sent[i].ExpectedInHomeRegion = expected
	}
}

// count returns the number of markers sent so far.
func (m *markerRegistry) count() int {
	m.mu.Lock()
	defer m.mu.Unlock()
	return len(m.sent)
}

// markLostStartingAt stops expecting the markers from firstNumber on, because a fault has destroyed their writes.
func (m *markerRegistry) markLostStartingAt(firstNumber int) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for i := range m.sent[firstNumber:] {
		m.sent[firstNumber+i].ExpectedInHomeRegion = false
	}
}
