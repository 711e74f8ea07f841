package feed

import (
	"strings"
	"testing"
	"testing/synctest"
)

func (r *reader) heartbeatCount() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return strings.Count(r.text.String(), ": heartbeat\n")
}

func TestHeartbeats_OfWatchersThatConnectTogetherAreSpread(t *testing.T) {
	play(t, func(s *stage) {
		const watchers, steps = 3000, 50
		var readers []*reader
		for range watchers {
			readers = append(readers, s.watch(""))
		}
		for step, before := 1, 0; step <= 2*steps; step++ {
			synctest.Sleep(s.cfg.HeartbeatInterval / steps)
			total := 0
			for _, r := range readers {
				n := r.heartbeatCount()
				if total += n; step%steps == 0 && n != step/steps {
					s.Fatalf("a watcher has %d heartbeats after %d intervals", n, step/steps)
				}
			}
			if total-before > 2*watchers/steps {
				s.Fatalf("%d of %d watchers got a heartbeat within %s", total-before, watchers, s.cfg.HeartbeatInterval/steps)
			}
			before = total
		}
	})
}
