package socket

import (
	"cmp"
	"syscall"
)

// sendAndWaitState is the state of a call of SendAndWait.
type sendAndWaitState struct {
	request         []byte
	callback        func(fd uintptr) bool // Conn.sendAndWaitCallback, bound once to avoid an allocation per call
	sent            bool
	alreadyReadable bool // the socket was readable before the request was sent
	err             error
	probeBuffer     [1]byte
}

// SendAndWait writes request and waits until the socket is readable. If data or EOF is already pending, it writes
// nothing and returns false.
func (c *Conn) SendAndWait(request []byte) (sent bool, err error) {
	c.readOp.mu.Lock()
	defer c.readOp.mu.Unlock()
	q := &c.pending
	q.request, q.sent, q.alreadyReadable, q.err = request, false, false, nil
	err = c.raw.Read(q.callback)
	q.request = nil
	return !q.alreadyReadable, cmp.Or(q.err, err)
}

// sendAndWaitCallback is the RawConn.Read callback of SendAndWait. The first call sends the request. The second call happens when
// the socket has become readable.
func (c *Conn) sendAndWaitCallback(fd uintptr) (done bool) {
	q := &c.pending
	if q.sent {
		return true
	}
	c.readOp.buf = q.probeBuffer[:]
	if q.alreadyReadable = c.readOp.trySyscall(fd); q.alreadyReadable {
		return true
	}
	_, q.err = c.Write(q.request)
	q.sent = true
	return q.err != nil
}

// AtEOF reports whether the peer has closed the connection and all of its data has been read.
func (c *Conn) AtEOF() (ended bool) {
	err := c.raw.Control(func(fd uintptr) {
		n, _, err := syscall.Recvfrom(int(fd), make([]byte, 1), syscall.MSG_PEEK|syscall.MSG_DONTWAIT)
		ended = n <= 0 && err != syscall.EAGAIN
	})
	return ended || err != nil
}

// NothingToRead reports whether neither data nor EOF is pending on the connection.
func (c *Conn) NothingToRead() (quiet bool) {
	err := c.raw.Control(func(fd uintptr) {
		_, _, err := syscall.Recvfrom(int(fd), c.pending.probeBuffer[:], syscall.MSG_PEEK|syscall.MSG_DONTWAIT)
		quiet = err == syscall.EAGAIN
	})
	return quiet && err == nil
}
