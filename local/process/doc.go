// Package process starts background processes that outlive their parent, and lets any later process find, pause, stop
// or kill them.
//
// A process is identified by its pid file, and inherits an exclusively locked descriptor of that file. The kernel holds
// the lock while the process or any of its children runs. So a pid reused after a crash or reboot is never mistaken for
// the process, and a dead postmaster cannot be restarted until its last backend has exited.
package process
