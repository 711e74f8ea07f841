package simulation

import (
	"encoding/json"
	"slices"
	"time"

	"github.com/pangea-db/pangea/gen/audit"
	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/region"
)

// checkNoStuckLoop checks that all background loops of a region work again within a minute after the faults have ended.
func (w *World) checkNoStuckLoop(name string) error {
	for begun := time.Now(); ; time.Sleep(time.Second) {
		var status region.Status
		_, _, body := w.send(name, request.Request{Method: "GET", Path: "/status"})
		err := json.Unmarshal(body, &status)
		stuck := slices.DeleteFunc(status.Loops, func(l region.LoopStatus) bool { return !l.Stuck })
		if err == nil && len(stuck) == 0 {
			return nil
		}
		if time.Since(begun) > time.Minute {
			return audit.GuaranteeViolationf("no stuck loop", "after all faults have ended, %s reports %+v, with error %v", name, stuck, err)
		}
	}
}
