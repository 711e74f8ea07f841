package rowcache

// probationShare is the divisor of the budget that gives the size down to which records on probation are evicted first.
const probationShare = 8

// slot is the part of a cached record that eviction uses.
type slot struct {
	// key is the cache's own copy of the key. The caller's string would keep a whole log entry in memory.
	key        string
	table      table
	next       *slot
	queue      *fifo
	size       int
	lastCommit uint32 // the number of the commit that last used the record, or 0
	reused     bool   // true after a read, or a second commit
}

// noteCommit records a use by the given commit. The prefetch, the read and the commit of one write are a single use.
func (s *slot) noteCommit(commit uint32) {
	s.reused = s.reused || s.lastCommit != 0 && s.lastCommit != commit
	s.lastCommit = commit
}

type fifo struct {
	first, last *slot
	bytes       int
}

func (q *fifo) push(s *slot) {
	if s.queue, s.next = q, nil; q.first == nil {
		q.first = s
	} else {
		q.last.next = s
	}
	q.last, q.bytes = s, q.bytes+s.size
}

func (q *fifo) pop() *slot {
	s := q.first
	q.first, q.bytes = s.next, q.bytes-s.size
	return s
}

// evictor keeps the records of all tables within one budget. It is S3-FIFO (Yang et al., 2023) without the ghost queue:
// a new record is on probation, and moves to the main queue only if it is reused there. Records that are used once, as
// by an import, therefore evict only each other.
type evictor struct{ probation, main fifo }

func (e *evictor) bytes() int { return e.probation.bytes + e.main.bytes }

// resize sets the size of s, which is put on probation if it is new.
func (e *evictor) resize(s *slot, size int) {
	if s.queue == nil {
		e.probation.push(s)
	}
	s.queue.bytes += size - s.size
	s.size = size
}

// shrink evicts records until the rest fit into maxBytes.
func (e *evictor) shrink(maxBytes int) {
	for e.bytes() > maxBytes {
		from := &e.main
		if e.probation.bytes > maxBytes/probationShare {
			from = &e.probation
		}
		if s := from.pop(); s.reused {
			s.reused = false
			e.main.push(s)
		} else {
			s.table.evict(s.key)
		}
	}
}
