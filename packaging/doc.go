// Package packaging holds the scripts, systemd units and Helm chart from which `go tool task release` makes a release. It
// is not a stable API. `go tool task test:install` installs Pangea from source, archive and package, and runs a world
// with each.
package packaging
