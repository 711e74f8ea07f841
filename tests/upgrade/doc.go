// Package upgrade tests a rolling upgrade under load from each release to this build, following docs/releases.md. Run
// it with `go tool task test:upgrade`.
//
// The test uses its own stack, on free ports and in a temporary directory, and removes it even after Ctrl-C. Only
// SIGKILL leaves the stack running.
package upgrade
