// Package porttest gives tests addresses to listen on.
//
// An address is reserved until its test ends. No other test in any process gets it, and the operating system does not
// use it as an ephemeral port. A server that restarts therefore finds its address free.
package porttest
