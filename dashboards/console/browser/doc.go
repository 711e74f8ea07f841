// Package browser holds the tests that need real browsers or other languages' HTTP clients. They test the console in
// Chromium on a local stack under load, the feed in Chromium and Firefox, and the API from cross-origin pages, Node,
// Python and Java. They have the build tag browser; `go tool task test:browser` installs the programs where it can, and
// runs the tests.
//
// The console tests save screenshots to docs/images. They fail if the page logs an error, violates its
// Content-Security-Policy, or is not accessible to a screen reader.
package browser
