//go:build guide

// Command systemctl stands in for systemd on the hosts of the guide's test, as systemctl and as journalctl. It starts what the units say, with
// their user, environment and directories. It applies no sandbox, restarts nothing by itself, and fires no timer.
package main
