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

// unitTimeout is systemd's default timeout for starting or stopping a unit.
const unitTimeout = 90 * time.Second

func (u unit) start() error {
	if err := applyVerb("start", u.wantedUnits()); err != nil || u.active() {
		return err
	}
	if err := u.run("ExecStartPre"); err != nil {
		return err
	}
	kind := u.get("Type")
	if kind != "oneshot" && kind != "forking" && u.get("ExecStart") != "" {
		return u.spawn()
	}
	if err := u.run("ExecStart"); err != nil || kind == "oneshot" && u.get("RemainAfterExit") == "" {
		return err
	}
	return os.WriteFile(filepath.Join(stateDir, u.name), nil, 0o644)
}

// spawn starts the unit's main process. With Type=notify it waits for the process to send READY=1.
func (u unit) spawn() error {
	c, err := u.command(u.get("ExecStart"))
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
	if err := os.WriteFile(filepath.Join(stateDir, u.name), []byte(strconv.Itoa(c.Process.Pid)), 0o644); err != nil || u.get("Type") != "notify" {
		return err
	}
	result := make(chan error, 2)
	go func() { result <- fmt.Errorf("it has ended (%v): see journalctl -u %s", c.Wait(), u.name) }()
	go func() { result <- awaitReady(socket) }()
	return <-result
}

func awaitReady(socket *net.UnixConn) error {
	err := socket.SetReadDeadline(time.Now().Add(unitTimeout))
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
	if err := u.run("ExecStop"); err != nil {
		return err
	}
	if pid := u.pid(); pid != 0 {
		_ = syscall.Kill(pid, syscall.SIGTERM) // the process may already have exited
	}
	for begun := time.Now(); u.pid() != 0; time.Sleep(20 * time.Millisecond) {
		if time.Since(begun) > unitTimeout {
			return fmt.Errorf("it has not ended within %v", unitTimeout)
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
	if err := u.isActive(); err != nil {
		return err
	}
	return u.run("ExecReload")
}

func (u unit) isActive() error {
	if !u.active() {
		return errors.New("inactive")
	}
	return nil
}
