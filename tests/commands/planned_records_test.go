//go:build records

package commands_test

import "testing"

// Each round drains us, and restarts all three regions. The peers restart during the drain, when one of them has the
// clients. In every second round us restarts without a drain.
func TestPlanned_TwentyDrainsAndRollingRestartsLoseNoUpdate(t *testing.T) {
	m := startMaintenance(t, "us", "eu", "ap")
	for round := range 20 {
		m.whileDrained(func() {
			m.restart("eu")
			m.restart("ap")
			if round%2 == 0 {
				m.restart("us")
			}
		})
		if round%2 == 1 {
			m.restart("us")
			m.awaitUpdatesBy("us")
		}
	}
	m.check()
}

func (m *maintenance) restart(name string) {
	m.terminate(name)
	m.startAfterExit(name)
}
