package process

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"syscall"
)

// Start runs cmd in a session of its own, so that it survives this program and
// its terminal, with its output appended to logFile. It returns as soon as the
// process exists.
func Start(cmd *exec.Cmd, pidFile, logFile string) error {
	lock, err := lockPidFile(pidFile)
	if err != nil {
		return err
	}
	defer lock.Close() // the child's inherited descriptor keeps the pid file locked
	log, err := os.OpenFile(logFile, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o644)
	if err != nil {
		return fmt.Errorf("open log: %w", err)
	}
	defer log.Close()
	cmd.Stdin, cmd.Stdout, cmd.Stderr = nil, log, log
	cmd.ExtraFiles = append(cmd.ExtraFiles, lock)
	if cmd.SysProcAttr == nil {
		cmd.SysProcAttr = &syscall.SysProcAttr{}
	}
	cmd.SysProcAttr.Setsid = true
	if err := startWithTimerSlack(cmd); err != nil {
		return fmt.Errorf("start %s: %w", cmd.Path, err)
	}
	go cmd.Wait() // reap the child; liveness is tracked through the pid file's lock
	if err := writePid(lock, cmd.Process.Pid); err != nil {
		return errors.Join(err, cmd.Process.Kill())
	}
	return nil
}

// RunAtExit arranges for a shell script to run when this process ends, even by SIGKILL: a shell waits for the end of a
// pipe from this process. The returned function runs the script at once instead, and waits for it.
func RunAtExit(script string, args ...string) (runNow func() error, err error) {
	shell := exec.Command("/bin/sh", append([]string{"-c", "cat\n" + script, "guard"}, args...)...)
	shell.SysProcAttr = &syscall.SysProcAttr{Setsid: true} // the script must survive Ctrl-C
	input, err := shell.StdinPipe()
	if err == nil {
		err = shell.Start()
	}
	if err != nil {
		return nil, fmt.Errorf("guard: %w", err)
	}
	return func() error { return errors.Join(input.Close(), shell.Wait()) }, nil
}
