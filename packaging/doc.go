// Package packaging holds the scripts and systemd units for the release archive and the Debian package. It is not a
// stable API. Its test, `go tool task test:install`, installs Pangea from source, archive and package, and runs a world
// with each.
package packaging
