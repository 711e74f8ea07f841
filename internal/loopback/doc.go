// Package loopback recognizes loopback addresses and host names.
//
// A server that listens on a loopback address is meant for this machine only. With DNS rebinding, a web site can make
// its own name resolve to that address, and browsers then let the site's pages access the server. The Host header still
// carries the site's name, so checking it defeats the attack.
package loopback
