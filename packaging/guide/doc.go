// Package guide holds a test that runs the commands of docs/deploy.md and docs/operations.md on hosts simulated with
// Linux namespaces, and checks their effects. Run it as root with `go tool task test:guide`. Even an interrupted run
// leaves nothing behind except a Debian root file system in ~/.cache/pangea.
//
// The script "debian" builds a fresh Debian root file system. The script "boot" starts a simulated host on an overlay
// of it. The program in the directory "systemctl" stands in for systemd.
package guide
