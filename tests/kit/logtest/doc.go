// Package logtest captures log output so that a test can read it while the code under test is running.
package logtest
