package experiment

import (
	"fmt"
	"os"
	"os/exec"
	"strings"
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

// Prefer gives priority to a process that has a session of its own, and to its children. Linux shares the processors
// out by sessions first (autogroup), and each backend of Postgres has one. Prefer reports whether the priority was granted: that
// needs Linux and root.
func Prefer(pid int) bool {
	const priority = "-15"
	children, _ := (&process.Process{Pid: int32(pid)}).Children() //nolint:gosec // a pid
	for _, child := range children {
		Prefer(int(child.Pid)) // it may have ended
	}
	group := fmt.Sprintf("/proc/%d/autogroup", pid)
	_ = os.WriteFile(group, []byte(priority), 0) // the next line reads the result
	granted, err := os.ReadFile(group)
	return err == nil && strings.HasSuffix(strings.TrimSpace(string(granted)), " nice "+priority)
}
