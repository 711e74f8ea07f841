//go:build guide

// Command systemctl is a fake systemctl and journalctl for the test of the deployment guide. It runs the commands of
// unit files with their configured user, environment and directories. It implements no sandboxing, automatic restarts
// or timers.
package main
