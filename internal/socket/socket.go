// Package socket reads and writes connections without telling Go's scheduler of each system call. Such a
// call does not wait, as Go's sockets do not block. For calls that may, the scheduler wakes its
// monitor: that is a third of what it costs to pass a message on.
package socket

import (
	"context"
	"io"
	"net"
	"os"
	"sync"
	"syscall"
)

// Stream is a connection of the system, by TCP or by a unix socket.
type Stream interface {
	net.Conn
	syscall.Conn
	CloseWrite() error
}

// Conn is a Stream. As with any net.Conn, several goroutines may read and write it.
type Conn struct {
	Stream
	raw     syscall.RawConn
	in, out transfer
	asking  question
}

// New returns c, which must not be nil, as a Conn.
func New(c Stream) *Conn {
	raw, _ := c.SyscallConn() // fails for nil only
	conn := &Conn{Stream: c, raw: raw}
	conn.in = transfer{call: read, wait: raw.Read}
	conn.out = transfer{call: write, wait: raw.Write}
	conn.in.try, conn.out.try, conn.asking.try = conn.in.do, conn.out.do, conn.ask
	return conn
}

// Read implements io.Reader.
func (c *Conn) Read(p []byte) (int, error) {
	c.in.mu.Lock()
	defer c.in.mu.Unlock()
	n, err := c.in.move(p)
	if n == 0 && err == nil && len(p) > 0 {
		err = io.EOF
	}
	return n, err
}

// Write implements io.Writer.
func (c *Conn) Write(p []byte) (written int, err error) {
	c.out.mu.Lock()
	defer c.out.mu.Unlock()
	for written < len(p) && err == nil {
		var n int
		n, err = c.out.move(p[written:])
		written += n
	}
	return written, err
}

// transfer is a system call that reads or writes p. Its functions are made once: they would be
// allocated for each call.
type transfer struct {
	call func(fd uintptr, p []byte) (int, error)
	wait func(ready func(fd uintptr) bool) error
	try  func(fd uintptr) bool // is do

	mu     sync.Mutex // held for a whole Read, Write or Ask
	p      []byte
	n      int
	failed error
}

// move reads or writes once, when the socket is ready.
func (t *transfer) move(p []byte) (int, error) {
	t.p = p
	err := t.wait(t.try)
	t.p = nil
	switch {
	case err != nil:
		return 0, err
	case t.failed != nil:
		return 0, os.NewSyscallError("socket", t.failed)
	}
	return t.n, nil
}

// do reports whether the socket was ready.
func (t *transfer) do(fd uintptr) bool {
	t.n, t.failed = t.call(fd, t.p)
	return t.failed != syscall.EAGAIN
}

// Dialer is a net.Dialer, or one like it.
type Dialer interface {
	DialContext(ctx context.Context, network, address string) (net.Conn, error)
}

// Dial connects as d does.
func Dial(ctx context.Context, d Dialer, network, address string) (net.Conn, error) {
	c, err := d.DialContext(ctx, network, address)
	if err != nil {
		return nil, err
	}
	return New(c.(Stream)), nil // any connection but one of packets is
}
