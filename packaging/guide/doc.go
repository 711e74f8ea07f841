// Package guide holds a test that runs the commands of docs/deploy.md and docs/operations.md on hosts simulated with
// Linux namespaces, and checks their effects. Run it as root with `go tool task test:guide`. Even an interrupted run
// leaves nothing behind except a Debian root file system in ~/.cache/pangea.
//
// The script debian makes a fresh Debian, boot starts a host on an overlay of it, and the program in systemctl stands in for systemd.
package guide
