// Package cert lists, issues, renews and revokes the TLS certificates in a deployment's credentials directory.
package cert
