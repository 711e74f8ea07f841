// Package guide has a test, run by `go tool task test:guide`, that types the commands of docs/deploy.md and docs/operations.md
// on hosts that are made of namespaces, and checks what they do. It needs Linux and root.
// Of a run nothing is left, however it ends, but Debian in ~/.cache/pangea.
//
// The script debian makes a fresh Debian, boot starts a host on an overlay of it, and the program in systemctl stands in for systemd.
package guide
