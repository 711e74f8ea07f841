package recovery

import (
	"github.com/google/uuid"

	"github.com/pangea-db/pangea/crdt"
)

// Private exposes unexported fields for the comparison with the previous rules.
func (l Log) Private() ([]uuid.UUID, Progress, string) { return l.sessions, l.durable, l.regression }

// Private exposes unexported fields for the comparison with the previous rules.
func (d Data) Private() (string, crdt.Vector, bool, string) {
	return d.staleReason, d.target, d.caughtUp, d.donor
}
