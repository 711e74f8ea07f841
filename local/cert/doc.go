// Package cert lists, issues, renews and revokes the TLS certificates in a world's credentials directory.
package cert
