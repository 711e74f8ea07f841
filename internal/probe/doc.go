// Package probe checks whether a service is ready. The local stack uses it while it starts services, and containers use
// it as their health check.
//
// A probe is a single HTTP GET on a new connection. Its error can be shown to a user: it is the reason that the service
// gave, or the connection error.
package probe
