//go:build !linux

package process

import "os/exec"

func startWithTimerSlack(cmd *exec.Cmd) error { return cmd.Start() }
