package writer

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/google/uuid"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/store"
)

// proof is whether this process may append to the region's log (I14). If the database is an older copy, or a
// second one, another entry may have the next number already. So every peer must have answered, and none may
// store anything that the database lacks. Otherwise the next write begins a new epoch, to which this process
// may append. Evidence against the log begins one at once, so that the region can fetch what the log lacks.
type proof struct {
	proven   bool
	evidence string       // why the log must end; "" if nothing contradicts it
	examined bool         // Config.Evidence was asked
	outside  uint32       // the last epoch known outside the database
	doubt    region.Doubt // about a former log; stored in the database too
	trusted  []uuid.UUID  // sessions whose writes this process knows to be in the log
	last     store.Head   // the last durable head that this process had
	older    string       // how the database was behind last; kept until the log ends, since each session commits
}

// resume keeps the proof for a new session only if the database is the same and no older, and no other
// process has written to it. An older one ends the log even if no peer or stream has more: the shipper
// may still publish the entries that it lacks, and the region may have voted or sold since.
func (p *proof) resume(s Session) {
	if slices.Contains(p.trusted, s.LastWriter()) && s.Moved() == "" && s.Head().Cycle >= p.last.Cycle {
		p.trusted = append(p.trusted, s.ID())
		return
	}
	*p = proof{doubt: max(p.doubt, s.Doubt()), evidence: s.Moved(), last: p.last, older: p.older}
	if cycle := s.Head().Cycle; cycle < p.last.Cycle {
		p.older = fmt.Sprintf("the database has %d commits, and had %d", cycle, p.last.Cycle)
	}
	if p.older != "" {
		p.contradict(p.last.Origin.Epoch, p.older)
	}
	if p.evidence != "" {
		p.doubt = region.Older
	}
}

// suspend notes the head at the end of a session, unless the log has yet to end.
func (p *proof) suspend(head store.Head) {
	if p.evidence == "" {
		p.last = head
	}
}

func (p *proof) prove(sessions ...uuid.UUID) {
	p.proven, p.evidence, p.older, p.trusted = true, "", "", sessions
}

// contradict records an epoch known outside the database, and why the log must end, if it must.
func (p *proof) contradict(epoch uint32, why string) {
	p.outside, p.evidence = max(p.outside, epoch), cmp.Or(p.evidence, why)
}
