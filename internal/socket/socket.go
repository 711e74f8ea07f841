// Package socket reads and writes connections with raw system calls, which bypass Go's scheduler. This is safe because
// Go's sockets are non-blocking. An ordinary system call wakes the runtime's monitor thread, which accounts for a third
// of the cost of forwarding a message.
package socket

import (
	"context"
	"io"
	"net"
	"os"
	"sync"
	"syscall"
)

// Stream is a TCP or Unix socket connection.
type Stream interface {
	net.Conn
	syscall.Conn
	CloseWrite() error
}

// Conn is a Stream that uses raw system calls. As with any net.Conn, several goroutines may read and write it.
type Conn struct {
	Stream
	raw             syscall.RawConn
	readOp, writeOp syscallState
	pending         sendAndWaitState
}

// New wraps a connection, which must not be nil, so that it uses raw system calls.
func New(c Stream) *Conn {
	raw, _ := c.SyscallConn() // fails only for a nil connection
	conn := &Conn{Stream: c, raw: raw}
	conn.readOp = syscallState{syscall: read, waitReady: raw.Read}
	conn.writeOp = syscallState{syscall: write, waitReady: raw.Write}
	conn.readOp.callback, conn.writeOp.callback, conn.pending.callback = conn.readOp.trySyscall, conn.writeOp.trySyscall, conn.sendAndWaitCallback
	return conn
}

// Read implements io.Reader.
func (c *Conn) Read(p []byte) (int, error) {
	c.readOp.mu.Lock()
	defer c.readOp.mu.Unlock()
	n, err := c.readOp.run(p)
	if n == 0 && err == nil && len(p) > 0 {
		err = io.EOF
	}
	return n, err
}

// Write implements io.Writer.
func (c *Conn) Write(p []byte) (written int, err error) {
	c.writeOp.mu.Lock()
	defer c.writeOp.mu.Unlock()
	for written < len(p) && err == nil {
		var n int
		n, err = c.writeOp.run(p[written:])
		written += n
	}
	return written, err
}

// syscallState holds the arguments and results of a connection's read or write. It is reused to avoid allocations.
type syscallState struct {
	syscall   func(fd uintptr, p []byte) (int, error)
	waitReady func(ready func(fd uintptr) bool) error
	callback  func(fd uintptr) bool // the method trySyscall, bound once to avoid an allocation per call

	mu               sync.Mutex // held for a whole Read, Write or SendAndWait
	buf              []byte
	bytesTransferred int
	err              error
}

// run waits until the socket is ready, and then reads or writes p once.
func (t *syscallState) run(p []byte) (int, error) {
	t.buf = p
	err := t.waitReady(t.callback)
	t.buf = nil
	switch {
	case err != nil:
		return 0, err
	case t.err != nil:
		return 0, os.NewSyscallError("socket", t.err)
	}
	return t.bytesTransferred, nil
}

// trySyscall makes the system call, and reports whether the socket was ready.
func (t *syscallState) trySyscall(fd uintptr) bool {
	t.bytesTransferred, t.err = t.syscall(fd, t.buf)
	return t.err != syscall.EAGAIN
}

// Dialer is the part of net.Dialer that Dial needs.
type Dialer interface {
	DialContext(ctx context.Context, network, address string) (net.Conn, error)
}

// Dial connects with d, and wraps the connection in a Conn.
func Dial(ctx context.Context, d Dialer, network, address string) (net.Conn, error) {
	c, err := d.DialContext(ctx, network, address)
	if err != nil {
		return nil, err
	}
	return New(c.(Stream)), nil // every connection except a packet connection is a Stream
}
