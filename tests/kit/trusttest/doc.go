// Package trusttest creates the certificates and tokens of a test world, and TLS configurations for its clients.
package trusttest
