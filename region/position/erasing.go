package position

import (
	"slices"

	"github.com/pangea-db/pangea/crdt"
)

// Away lists the peers that are unreachable, do not serve, have another topology.yaml, or may be an older copy of themselves.
// De-registered ones count: they still have their disks.
func (v View) Away() []string {
	return names(v.which(func(p *peer) bool {
		return !v.reachable(p) || !v.answers(p) || !v.agrees(p) || !p.report.Ready || p.report.Salvaging || p.report.Unproven
	}))
}

// Without lists the regions, this one included, whose present log is not among logs.
func (v View) Without(logs []crdt.Origin) []string {
	lacking := names(v.which(func(p *peer) bool { return !slices.Contains(logs, p.report.Origin) }))
	if v.local == nil || !slices.Contains(logs, v.local.Origin) {
		lacking = append(lacking, v.self)
	}
	slices.Sort(lacking)
	return lacking
}
