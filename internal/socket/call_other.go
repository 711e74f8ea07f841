//go:build !linux || race

package socket

import "syscall"

// On other systems, and with the race detector, use ordinary system calls, which notify the scheduler.

func read(fd uintptr, p []byte) (int, error) { return syscall.Read(int(fd), p) }

func write(fd uintptr, p []byte) (int, error) { return syscall.Write(int(fd), p) }
