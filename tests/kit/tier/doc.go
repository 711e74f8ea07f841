// Package tier lets a test choose the runs that include it.
//
// `./test` is the quick tier, and passes -short to go test. `./test full` runs every test without a build tag, and
// fails if one is skipped. The helpers that start a world or another program call Full, so most tests need no call of
// their own. This is the only package that may skip a test.
package tier
