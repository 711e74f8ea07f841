// Package browser tests the live console in a real Chromium, on a real local stack under
// load, the feed in Chromium and Firefox,
// and the API with pages of other sites and with the HTTP clients of Node, Python and Java. Its
// tests have the build tag browser, as these programs are not on every machine:
// `go tool task test:browser` installs them where it may, and runs them.
//
// The tests of the console write what they see to docs/images. A page that logs an error, breaks its own
// Content-Security-Policy, or cannot be used without seeing it, fails them.
package browser
