package experiment

import (
	"fmt"
	"os"
	"os/exec"
	"syscall"

	"github.com/shirou/gopsutil/v4/process"
)

// startWithPriority starts cmd and reports whether its scheduling priority could be raised. The load generator stands
// in for clients on separate machines; if it competed with the regions for a CPU, it would measure its own scheduling
// delay.
func startWithPriority(cmd *exec.Cmd) (bool, error) {
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true} // Ctrl-C must reach the child only through context cancellation
	if err := cmd.Start(); err != nil {
		return false, err
	}
	return RaisePriority(cmd.Process.Pid), nil
}

// RaisePriority raises the scheduling priority of the session leader pid and its descendants, and reports whether it
// succeeded. It requires root. It renices autogroups rather than processes, because Linux divides CPU time by session.
func RaisePriority(pid int) bool {
	const priority = "-15"
	if enabled, _ := os.ReadFile("/proc/sys/kernel/sched_autogroup_enabled"); pid <= 1 || string(enabled) != "1\n" {
		return false
	}
	children, _ := (&process.Process{Pid: int32(pid)}).Children() //nolint:gosec // a pid fits in 32 bits
	for _, child := range children {
		RaisePriority(int(child.Pid)) // ignore failure: the child may have exited
	}
	return os.WriteFile(fmt.Sprintf("/proc/%d/autogroup", pid), []byte(priority), 0) == nil
}
