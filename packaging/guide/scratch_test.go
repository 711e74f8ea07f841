//go:build guide

package guide

import (
	"os"
	"os/exec"
	"syscall"
	"testing"
)

// sweep deletes a folder when its standard input ends. Hosts that are just ending may still write to it.
const sweep = `trap '' HUP INT TERM; cat; for try in $(seq 30); do rm -rf --one-file-system "$1" 2>/dev/null && exit; sleep 1; done; exit 1`

// useScratch puts the temporary files of the test and of its programs, the hosts' disks among them, into one folder. A process in a session
// of its own deletes it when the test has ended: a test that is interrupted, is killed or runs out of time does not clean up.
func useScratch(t *testing.T) {
	scratch, err := os.MkdirTemp("", "pangea-guide-")
	must(t, err)
	sweeper := exec.Command("sh", "-c", sweep, "sweep", scratch)
	sweeper.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	alive, err := sweeper.StdinPipe()
	must(t, err)
	must(t, sweeper.Start())
	t.Cleanup(func() {
		alive.Close()
		if err := sweeper.Wait(); err != nil {
			t.Errorf("%s could not be deleted: %v", scratch, err)
		}
	})
	t.Setenv("TMPDIR", scratch)
	t.Setenv("GOTMPDIR", scratch)
}
