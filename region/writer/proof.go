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
	evidence string          // why the log must end; "" if nothing contradicts it
	examined bool            // Config.Evidence was asked
	outside  uint32          // the last epoch known outside the database
	doubt    region.Doubt    // about a former log; stored in the database too
	trusted  []uuid.UUID     // sessions whose writes this process knows to be in the log
	cycle    int64           // of the last session's last commit
	written  region.Position // the furthest head that this process has seen; the shipper may still publish up to it
}

// resume keeps the proof for a new session only if the database is the same and no older, and no other
// process has written to it.
func (p *proof) resume(s Session) {
	if slices.Contains(p.trusted, s.LastWriter()) && s.Moved() == "" && s.Head().Cycle >= p.cycle {
		p.trusted = append(p.trusted, s.ID())
		return
	}
	*p = proof{doubt: max(p.doubt, s.Doubt()), evidence: s.Moved(), written: p.written}
	if head := s.Head(); p.beyond(head) {
		p.contradict(p.written.Origin.Epoch, fmt.Sprintf("this process had entry %d of epoch %d, the database ends at %d of epoch %d",
			p.written.Seq, p.written.Origin.Epoch, head.Seq, head.Origin.Epoch))
	}
	if p.evidence != "" {
		p.doubt = region.Older
	}
}

// suspend notes the head at the end of a session.
func (p *proof) suspend(head store.Head) {
	if p.cycle = head.Cycle; !p.beyond(head) {
		p.written = region.Position{Origin: head.Origin, Seq: head.Seq}
	}
}

// beyond reports whether this process has seen a later head.
func (p *proof) beyond(head store.Head) bool {
	return cmp.Or(cmp.Compare(p.written.Origin.Epoch, head.Origin.Epoch), cmp.Compare(p.written.Seq, head.Seq)) > 0
}

func (p *proof) prove(sessions ...uuid.UUID) {
	p.proven, p.evidence, p.trusted = true, "", sessions
}

// contradict records an epoch known outside the database, and why the log must end, if it must.
func (p *proof) contradict(epoch uint32, why string) {
	p.outside, p.evidence = max(p.outside, epoch), cmp.Or(p.evidence, why)
}
