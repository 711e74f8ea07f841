package simulation

import (
	"slices"
	"time"

	"github.com/pangea-db/pangea/gen/audit"
)

// uncertainty is by how much the time at which a record ends may have been wrong. A region may be wrong about its own clock, and
// about two that it has compared. One that was de-registered or given up is not waited for, so its extension may be late by any time.
func (w *World) uncertainty() time.Duration {
	if len(w.given) > 0 || slices.ContainsFunc(w.regions(), w.dropped) {
		return 24 * time.Hour
	}
	return audit.UsualSkew + 3*w.skewed + w.slowest
}
