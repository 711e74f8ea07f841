package socket

import (
	"cmp"
	"syscall"
)

// pendingRequest is the state of a call of SendAndWait.
type question struct {
	request []byte
	try     func(fd uintptr) bool // Conn.sendStep, bound once to avoid an allocation per call
	sent    bool
	early   bool // the socket was readable before the request was sent
	err     error
	first   [1]byte
}

// SendAndWait writes request and waits until the socket is readable. If data or EOF is already pending, it writes
// nothing and returns false.
func (c *Conn) Ask(request []byte) (sent bool, err error) {
	c.in.mu.Lock()
	defer c.in.mu.Unlock()
	q := &c.asking
	q.request, q.sent, q.early, q.err = request, false, false, nil
	err = c.raw.Read(q.try)
	q.request = nil
	return !q.early, cmp.Or(q.err, err)
}

// sendStep is the RawConn.Read callback of SendAndWait. The first call sends the request. The second call happens when
// the socket has become readable.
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

// AtEOF reports whether the peer has closed the connection and all of its data has been read.
func (c *Conn) Ended() (ended bool) {
	err := c.raw.Control(func(fd uintptr) {
		n, _, err := syscall.Recvfrom(int(fd), make([]byte, 1), syscall.MSG_PEEK|syscall.MSG_DONTWAIT)
		ended = n <= 0 && err != syscall.EAGAIN
	})
	return ended || err != nil
}

// NothingToRead reports whether neither data nor EOF is pending on the connection.
func (c *Conn) Quiet() (quiet bool) {
	err := c.raw.Control(func(fd uintptr) {
		_, _, err := syscall.Recvfrom(int(fd), c.asking.first[:], syscall.MSG_PEEK|syscall.MSG_DONTWAIT)
		quiet = err == syscall.EAGAIN
	})
	return quiet && err == nil
}
