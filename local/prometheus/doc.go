// Package prometheus finds Prometheus, or fetches Debian's, and runs it beside a stack.
//
// Debian's package is unpacked into the user's cache rather than installed, because its service would take port 9090.
// Prometheus stops when Server.Run returns. If the calling process is killed, Prometheus keeps running and holds its
// address and directory.
package prometheus
