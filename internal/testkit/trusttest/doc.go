// Package trusttest makes the credentials of a world, and clients that show some of them.
package trusttest
