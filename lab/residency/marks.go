package residency

import (
	"fmt"
	"sync"

	"github.com/pangea-db/pangea/lab/search"
)

// Mark is what became of a text that no other text in the world contains.
type Mark struct {
	Stage string `json:"stage"`
	Route string `json:"route"`
	At    string `json:"at"`   // whom a client sent it to
	Kind  kind   `json:"kind"` // what it has to be found by
	Kept  bool   `json:"kept"` // the home has acknowledged it
}

func (m Mark) String() string { return fmt.Sprintf("%s at %s (%s)", m.Route, m.At, m.Stage) }

// kind is where a mark may be found.
type kind string

const (
	pinned  kind = "pinned"  // at home only
	shared  kind = "shared"  // everywhere: its key has no home
	planted kind = "planted" // everywhere: the home does not withhold it
)

// marks are all that were sent.
type marks struct {
	search.Token

	mu   sync.Mutex
	sent []Mark
}

// next is the text of a new mark.
func (m *marks) next(mark Mark) (text string, number int) {
	m.mu.Lock()
	defer m.mu.Unlock()
	number = len(m.sent)
	m.sent = append(m.sent, mark)
	return m.Marker(number), number
}

// keep notes that the home has acknowledged some.
func (m *marks) keep(numbers []int, kept bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, i := range numbers {
		m.sent[i].Kept = kept
	}
}

// count is how many were sent.
func (m *marks) count() int {
	m.mu.Lock()
	defer m.mu.Unlock()
	return len(m.sent)
}

// lose notes that the home need not have what was sent from a number on.
func (m *marks) lose(from int) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for i := range m.sent[from:] {
		m.sent[from+i].Kept = false
	}
}
