package schedule

// Kind is a kind of work that has its own queue.
type Kind int

const (
	// Requests are single writes and small batches of clients.
	Requests Kind = iota
	// Batches are large batches of clients.
	Batches
	// Merges store and apply the entries of peers.
	Merges
	// Garbage is the work of the garbage collector and of erasures.
	Garbage
	// IndexBuilds create, fill and drop secondary indexes.
	IndexBuilds
	// NumKinds is the number of kinds.
	NumKinds
)

// String returns the name of k in /status and in metrics.
func (k Kind) String() string {
	return [NumKinds]string{"requests", "batches", "merges", "garbage", "index_builds"}[k]
}

// Backlog is the work of one kind that could be done now.
type Backlog struct {
	Size   int // in writes or rows
	Growth int // by how much Size has risen although the work went on; see Trend
}

// Plus returns the sum of two backlogs.
func (b Backlog) Plus(c Backlog) Backlog { return Backlog{b.Size + c.Size, b.Growth + c.Growth} }

// Trend follows the backlog of one job or log while work on it goes on. Its owner sets it to zero when the work has
// caught up or is blocked, so that what accumulates during an outage does not count as growth.
type Trend struct {
	lowest   int
	observed bool
}

// Observe records the current size of the backlog. The growth is measured from the lowest size so far, and a
// tenth of that is tolerated, because sizes are estimates.
func (t *Trend) Observe(size int) Backlog {
	if !t.observed || size < t.lowest {
		*t = Trend{size, true}
	}
	return Backlog{Size: size, Growth: max(0, size-t.lowest-t.lowest/10)}
}
