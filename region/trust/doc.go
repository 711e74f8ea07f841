// Package trust says who may talk to a region, a router or the witness, and secures the connections between them (I16).
//
// The key trust of topology.yaml names a directory. Its files are read again each second:
//
//	ca.pem                 the certificates of the authorities that are trusted
//	ca.key                 the key of the first one; only where certificates are made
//	certs/region-us.pem    the certificate of a Holder, with its chain and key; the key may also be in region-us.key
//	tokens/reader          the tokens of a Role, one a line
//	revoked                serial numbers or fingerprints of certificates that are refused, one a line
//
// Parts of a world know each other by the Holder in their certificates, whatever address they were dialed at. People have a token or
// a certificate. routes.go says who may use which route.
//
// A port takes TLS 1.3 and plain connections. The latter get /healthz and /readyz only, unless topology.yaml has insecure: true. Then
// they may do everything, as in a world without the key trust, and parts fall back to them where the other side has no TLS yet.
package trust
