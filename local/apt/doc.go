// Package apt installs Debian packages, or unpacks them without installing. If it lacks the privileges, its errors say
// what to install by hand.
package apt
