// This file is excluded under the race detector, which relies on package syscall to learn that a write to a socket
// happens before the matching read.

//go:build linux && !race

package socket

import (
	"syscall"
	"unsafe"
)

func read(fd uintptr, p []byte) (int, error) { return rawSyscall(syscall.SYS_READ, fd, p) }

func write(fd uintptr, p []byte) (int, error) { return rawSyscall(syscall.SYS_WRITE, fd, p) }

func rawSyscall(number, fd uintptr, p []byte) (int, error) {
	n, _, failed := syscall.RawSyscall(number, fd, uintptr(unsafe.Pointer(unsafe.SliceData(p))), uintptr(len(p)))
	if failed != 0 {
		return 0, failed
	}
	return int(n), nil
}
