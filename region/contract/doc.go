// Package contract declares the requests that Pangea accepts, and parses them. Regions, routers and the check of roles
// all read it, so they cannot disagree about what a request means. The table is in routes.go and operations.go.
//
// A parser that takes a scratch buffer overwrites and may grow it. Every refusal is an *Error.
package contract
