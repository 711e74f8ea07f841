// Package trust authenticates and authorizes the callers of regions, routers and the witness, and provides mutual TLS
// between them (I16).
//
// The setting "trust" in topology.yaml names a directory, whose files are reloaded every second:
//
//	ca.pem                 the certificates of the authorities that are trusted
//	ca.key                 the key of the first authority; needed only to issue certificates
//	certs/region-us.pem    the certificate of an Identity, with its chain and key; the key may also be in region-us.key
//	tokens/reader          the tokens of a Role, one a line
//	revoked                serial numbers or fingerprints of certificates that are refused, one a line
//
// Servers recognize each other by the Identity in their certificates, regardless of the address dialed. Users have a
// token or a certificate. routes.go lists the role that each route requires.
//
// Each port accepts both TLS 1.3 and plaintext. Plaintext clients may normally use only /healthz and /readyz. With
// "insecure: true" in topology.yaml they have full access, and servers fall back to plaintext if a peer has no TLS yet.
package trust
