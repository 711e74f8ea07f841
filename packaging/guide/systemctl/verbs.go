//go:build guide

package main

import (
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// startStopTimeout is systemd's default timeout for starting or stopping a unit.
const startStopTimeout = 90 * time.Second

func (u unit) start() error {
	if err := applyVerb("start", u.wantedUnits()); err != nil || u.active() {
		return err
	}
	if err := u.runExecDirective("ExecStartPre"); err != nil {
		return err
	}
	kind := u.directive("Type")
	if kind != "oneshot" && kind != "forking" && u.directive("ExecStart") != "" {
		return u.startMainProcess()
	}
	if err := u.runExecDirective("ExecStart"); err != nil || kind == "oneshot" && u.directive("RemainAfterExit") == "" {
		return err
	}
	return os.WriteFile(filepath.Join(stateDir, u.name), nil, 0o644)
}

// startMainProcess starts the unit's main process. With Type=notify it waits for the process to send READY=1.
func (u unit) startMainProcess() error {
	c, err := u.command(u.directive("ExecStart"))
	if err != nil {
		return err
	}
	socket, err := net.ListenUnixgram("unixgram", &net.UnixAddr{Name: fmt.Sprintf("@notify-%d-%s", os.Getpid(), u.name)})
	if err != nil {
		return err
	}
	defer socket.Close()
	c.Env = append(c.Env, "NOTIFY_SOCKET="+socket.LocalAddr().String())
	if err := c.Start(); err != nil {
		return err
	}
	if err := os.WriteFile(filepath.Join(stateDir, u.name), []byte(strconv.Itoa(c.Process.Pid)), 0o644); err != nil || u.directive("Type") != "notify" {
		return err
	}
	result := make(chan error, 2)
	go func() { result <- fmt.Errorf("it has ended (%v): see journalctl -u %s", c.Wait(), u.name) }()
	go func() { result <- awaitReady(socket) }()
	return <-result
}

func awaitReady(socket *net.UnixConn) error {
	err := socket.SetReadDeadline(time.Now().Add(startStopTimeout))
	for message := make([]byte, 4096); err == nil; {
		var n int
		if n, err = socket.Read(message); strings.Contains(string(message[:n]), "READY=1") {
			return nil
		}
	}
	return err
}

// stop stops the unit. On a timeout it returns an error, where systemd would send SIGKILL.
func (u unit) stop() error {
	if err := applyVerb("stop", u.wantedUnits()); err != nil || !u.active() {
		return err
	}
	if err := u.runExecDirective("ExecStop"); err != nil {
		return err
	}
	if pid := u.pid(); pid != 0 {
		_ = syscall.Kill(pid, syscall.SIGTERM) // the process may already have exited
	}
	for begun := time.Now(); u.pid() != 0; time.Sleep(20 * time.Millisecond) {
		if time.Since(begun) > startStopTimeout {
			return fmt.Errorf("it has not ended within %v", startStopTimeout)
		}
	}
	return os.Remove(filepath.Join(stateDir, u.name))
}

func (u unit) restart() error {
	if err := u.stop(); err != nil {
		return err
	}
	return u.start()
}

func (u unit) tryRestart() error {
	if !u.active() {
		return nil
	}
	return u.restart()
}

func (u unit) reload() error {
	if err := u.checkActive(); err != nil {
		return err
	}
	return u.runExecDirective("ExecReload")
}

func (u unit) checkActive() error {
	if !u.active() {
		return errors.New("inactive")
	}
	return nil
}
