package socket

import (
	"cmp"
	"syscall"
)

// question is a request under way.
type question struct {
	request []byte
	try     func(fd uintptr) bool // is Conn.ask, made once
	sent    bool
	early   bool // there was something to read before
	err     error
	first   [1]byte
}

// Ask writes a request, and waits until there is something to read. It writes nothing, and returns
// false, if there was something before, were it the end of the connection.
func (c *Conn) Ask(request []byte) (sent bool, err error) {
	c.in.mu.Lock()
	defer c.in.mu.Unlock()
	q := &c.asking
	q.request, q.sent, q.early, q.err = request, false, false, nil
	err = c.raw.Read(q.try)
	q.request = nil
	return !q.early, cmp.Or(q.err, err)
}

// ask is called at once, and again when there is something to read since then.
func (c *Conn) ask(fd uintptr) (done bool) {
	q := &c.asking
	if q.sent {
		return true
	}
	c.in.p = q.first[:]
	if q.early = c.in.do(fd); q.early {
		return true
	}
	_, q.err = c.Write(q.request)
	q.sent = true
	return q.err != nil
}

// Ended reports whether the other side has ended the connection, and all that it sent was read.
func (c *Conn) Ended() (ended bool) {
	err := c.raw.Control(func(fd uintptr) {
		n, _, err := syscall.Recvfrom(int(fd), make([]byte, 1), syscall.MSG_PEEK|syscall.MSG_DONTWAIT)
		ended = n <= 0 && err != syscall.EAGAIN
	})
	return ended || err != nil
}

// Quiet reports whether there is nothing to read, not even the end of the connection.
func (c *Conn) Quiet() (quiet bool) {
	err := c.raw.Control(func(fd uintptr) {
		_, _, err := syscall.Recvfrom(int(fd), c.asking.first[:], syscall.MSG_PEEK|syscall.MSG_DONTWAIT)
		quiet = err == syscall.EAGAIN
	})
	return quiet && err == nil
}
