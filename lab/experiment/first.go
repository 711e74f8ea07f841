package experiment

import (
	"fmt"
	"os"
	"os/exec"
	"syscall"

	"github.com/shirou/gopsutil/v4/process"
)

// startFirst starts the generator with priority, and reports whether that was granted. It stands for clients that have machines
// of their own: if it waited for a processor behind the regions, it would measure its own waiting.
func startFirst(cmd *exec.Cmd) (bool, error) {
	if cmd.SysProcAttr == nil {
		cmd.SysProcAttr = &syscall.SysProcAttr{}
	}
	cmd.SysProcAttr.Setsid = true // Ctrl-C reaches it through ctx only
	if err := cmd.Start(); err != nil {
		return false, err
	}
	return Prefer(cmd.Process.Pid), nil
}

// Prefer raises the scheduling priority of a process that has a session of its own, and of its present children. It sets the
// nice value of their autogroups: Linux schedules sessions as groups, and each backend of Postgres has its own. It reports whether
// the priority was granted, which needs root and autogroups.
func Prefer(pid int) bool {
	const priority = "-15"
	if enabled, _ := os.ReadFile("/proc/sys/kernel/sched_autogroup_enabled"); pid <= 1 || string(enabled) != "1\n" {
		return false
	}
	children, _ := (&process.Process{Pid: int32(pid)}).Children() //nolint:gosec // a pid
	for _, child := range children {
		Prefer(int(child.Pid)) // it may have ended
	}
	return os.WriteFile(fmt.Sprintf("/proc/%d/autogroup", pid), []byte(priority), 0) == nil
}
