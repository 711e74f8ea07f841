// Package cert keeps the certificates in the directory of a world with TLS: it lists, issues, renews and revokes them.
package cert
